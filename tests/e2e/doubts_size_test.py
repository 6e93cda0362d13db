# SPDX-License-Identifier: MPL-2.0
"""No chapter needs a look in a healthy federation of 85.  This test must run alone."""

from doubts_test import check_healthy
from federation import main
from size_test import REAL


def test_a_healthy_federation_of_the_real_size():
    check_healthy(REAL)


if __name__ == "__main__":
    main(test_a_healthy_federation_of_the_real_size)
