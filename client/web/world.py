#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""world.py WORLD_ATLAS ISO_CODES > page/world.json: the map of the page.  No build runs it.

WORLD_ATLAS is the folder of npm's world-atlas 2.0.2, which has the public domain shapes of Natural
Earth; ISO_CODES is the folder json of iso-codes.  Countries are those of ISO 3166-1, and XK.  One
that is too small to be seen is a dot."""

import itertools
import json
import math
import sys
from collections.abc import Iterator
from pathlib import Path

Point = tuple[float, float]  # longitude, latitude

WIDTH, HEIGHT = 2000, 920
SCALE, MIDDLE_X, EQUATOR_Y = 370, 1000, 490
MERIDIAN = 11  # in the middle: so the edge runs through the Bering Strait
SEEN = 9       # what is neither so wide nor so high becomes a dot
WITHOUT_NUMBER = {"Kosovo": "XK", "N. Cyprus": "CY", "Somaliland": "SO"}
# Pieces that ISO lists otherwise than the atlas: of whom, west, south, east, north, and whose.
PIECES = [("FR", -56, 1, -50, 7, "GF"), ("NO", 9, 74, 35, 82, "SJ"), ("RU", 32, 44, 37, 47, "UA")]
# Islands that the atlas has as a part of their state, and the tip of Antarctica.
PLACES = {"AQ": (-58.0, -63.5), "BQ": (-68.3, 12.2), "BV": (3.4, -54.4), "CC": (96.8, -12.2),
          "CX": (105.6, -10.5), "GP": (-61.6, 16.2), "MQ": (-61.0, 14.6), "RE": (55.5, -21.1),
          "TK": (-171.8, -9.2), "YT": (45.2, -12.8)}


def project(point: Point) -> tuple[int, int]:
    """The Equal Earth projection: each country has its true share of the area."""
    a1, a2, a3, a4 = 1.340264, -0.081106, 0.000893, 0.003796
    longitude = math.radians((point[0] - MERIDIAN + 180) % 360 - 180)
    t = math.asin(math.sqrt(3) / 2 * math.sin(math.radians(point[1])))
    slope = a1 + 3 * a2 * t**2 + 7 * a3 * t**6 + 9 * a4 * t**8
    x = 2 * longitude * math.cos(t) / (math.sqrt(3) * slope)
    y = a1 * t + a2 * t**3 + a3 * t**7 + a4 * t**9
    return round(MIDDLE_X + SCALE * x), round(EQUATOR_Y - SCALE * y)


def read_rings(path: Path, codes: dict[str, str]) -> Iterator[tuple[str, list[Point]]]:
    """Each outline of a TopoJSON file, with its country."""
    atlas = json.loads(path.read_text())
    (sx, sy), (tx, ty) = atlas["transform"]["scale"], atlas["transform"]["translate"]
    arcs = [[(x * sx + tx, y * sy + ty) for x, y in zip(*map(itertools.accumulate, zip(*arc)))]
            for arc in atlas["arcs"]]  # each point is a step from the one before
    for shape in atlas["objects"]["countries"]["geometries"]:
        code = codes.get(shape.get("id")) or WITHOUT_NUMBER.get(shape["properties"]["name"])
        if code is None or code in PLACES:
            continue
        polygons = shape["arcs"] if shape["type"] == "MultiPolygon" else [shape["arcs"]]
        for numbers in itertools.chain(*polygons):
            ring = [point for n in numbers for point in (arcs[n] if n >= 0 else arcs[~n][::-1])]
            yield next((whose for of, west, south, east, north, whose in PIECES if of == code and
                        all(west < x < east and south < y < north for x, y in ring)), code), ring


def extent(ring: list[Point]) -> int:
    return int(max(max(axis) - min(axis) for axis in zip(*map(project, ring))))


def path_of(ring: list[Point]) -> str:
    points = [point for point, _ in itertools.groupby(map(project, ring))]
    steps = [(b[0] - a[0], b[1] - a[1]) for a, b in itertools.pairwise(points)]
    if not steps or any(abs(x) > WIDTH / 2 for x, _ in steps):  # an island on the edge
        return ""
    return "M%d %dl%sz" % (*points[0], " ".join("%d %d" % s for s in steps).replace(" -", "-"))


def main(atlas: Path, iso: Path) -> None:
    codes = {country["numeric"]: country["alpha_2"]
             for country in json.loads((iso / "iso_3166-1.json").read_text())["3166-1"]}
    shapes: dict[str, str] = {}
    seen = set()
    for code, ring in read_rings(atlas / "countries-110m.json", codes):
        shapes[code] = shapes.get(code, "") + path_of(ring)
        if extent(ring) >= SEEN:
            seen.add(code)
    places = dict(PLACES)
    for code, ring in sorted(read_rings(atlas / "countries-10m.json", codes),
                             key=lambda found: len(found[1])):  # the longest coast stays
        if code not in seen:
            places[code] = (sum(x for x, _ in ring) / len(ring), sum(y for _, y in ring) / len(ring))
    print(json.dumps({
        "credit": "Made with Natural Earth (public domain), as npm's world-atlas 2.0.2 has it: " +
                  " ".join((atlas / "LICENSE").read_text().split()),
        "size": [WIDTH, HEIGHT], "shapes": shapes,
        "dots": {code: project(place) for code, place in places.items()},
    }, sort_keys=True, separators=(",", ":")).replace('",', '",\n'))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]))
