# Runs before Helm changes anything. Drains the nodes that a lower replica count will stop.
# It reads the live count, because a rollback reuses the hooks that were rendered for its revision.
# An upgrade would replace this hook, and a waiting Helm would take that for the end of the drain. So the release stays pending until then.
trap presume_rollback_failed EXIT
live=$(kube get statefulset "$NAME" --ignore-not-found -o jsonpath='{.spec.replicas}')
if ((${live:-0} <= REPLICAS)); then
    exit 0
fi

read_members
leaving=()
for ((ordinal = live - 1; ordinal >= REPLICAS; ordinal--)); do
    pod=$NAME-$ordinal
    claim=$(kube get pvc "data-$pod" --ignore-not-found -o name)
    if [[ -n $claim ]]; then
        kube label --overwrite "$claim" "$mark=$NAME"
    fi

    # All orders come first, so that no replica moves to a node that also leaves.
    if is_member "$pod"; then
        dike nodes drain "$pod" --no-wait --node "$SEEDS" ||
            fail "No pod was stopped. If a bad build keeps a pod down, first upgrade to the previous image with replicas=$live."
        leaving+=("$pod")
    fi
done

for pod in "${leaving[@]}"; do
    dike nodes drain "$pod" --node "$SEEDS"
done
