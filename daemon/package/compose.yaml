# SPDX-License-Identifier: MPL-2.0
# Runs one chapter in a container.  See daemon/doc/container.md.
# Copy this file to a folder that has the sources in chapterd/, the package as
# chapterd/chapterd_*.deb, and the token in setup/token.txt.
# Then run: docker compose up -d --build

# The volume is named after this.  A second chapter on the same machine needs another name and port.
name: chapterd

services:
  chapterd:
    build:
      context: ./chapterd
      dockerfile: daemon/package/Containerfile
      args:
        # The package's name says deb13 for trixie, or deb12 for bookworm.
        BASE: debian:trixie
    ports:
      # With Docker 28 or later, only this machine can connect.
      # Other machines need a reverse proxy with HTTPS.
      - "127.0.0.1:7450:7450"
    environment:
      # The address that users open, such as https://members.example.org behind a reverse proxy.
      CHAPTERD_ORIGIN: http://127.0.0.1:7450
    volumes:
      - data:/data
      - ./setup:/setup:ro,z
    # After a reboot, older versions of Podman start only containers with this policy.
    restart: always
    stop_grace_period: 1m
    read_only: true
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true

volumes:
  data:
