#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Restore each of three nodes at each step of a transfer and of a dissolution.
# Usage: transfer_grid_test.sh SIM [MISHAP...]     MISHAP: restore (the default), rollback or rekey
set -eu
sim=$1
shift
plans=$(mktemp -d)
trap 'rm -rf "$plans"' EXIT

# Print a plan.  With this seed, every node has members.  Operators answer at multiples of 400 ms,
# and the later steps follow at intervals of up to 50 ms.
plan() {
    printf 'seed 42002890\nnodes 3\nlistening 7\nliar 0\nload 8000\nrate 17\nhwm 0\nlimits 0 0 0\n'
    echo "fault dissolution"
    {
        echo "at 4500 $move $((step / 10))"
        echo "at $step $mishap $node 0 300"
        if [ "$variant" = late-backup ]; then
            echo "at $(((4750 + step) / 2)) backup $node 0 0"
        else
            echo "at 2000 backup $node 0 0"
        fi
        if [ "$variant" = hq-unaware ]; then
            printf 'at 4400 cut %s 0\n' "1 0" "2 0"
        fi
    } | sort -n -k 2
}

for mishap in "${@:-restore}"; do
    for move in "relocate 1 2" "relocate 0 1" "relocate 1 0" "dissolve 1 2" "dissolve 1 0"; do
        for node in 0 1 2; do
            for step in 4760 4801 4830 4870 4905 4960 5100 7000; do
                for variant in early-backup late-backup hq-unaware; do
                    case "$move $node $variant" in
                    *"1 2 "[012]*) ;;
                    *" 2 "* | *hq-unaware) continue ;; # node 2 has no part, and HQ has one
                    esac
                    plan >"$plans/$move, $mishap $node at $step, $variant"
                done
            done
        done
    done
done
"$sim" --case "$plans"/*
