# Comes before each hook's script. hooks.yaml sets NAME, NAMESPACE, REPLICAS and SEEDS.
set -euo pipefail

# Marks the volume claim of a node that a hook has drained, so that no hook removes or activates any other node.
mark=dike-drained-by

kube() { kubectl --namespace "$NAMESPACE" "$@"; }

fail() {
    echo "$*" >&2
    exit 1
}

# Sets members to the cluster's node list, as JSON.
read_members() {
    hash dike 2>/dev/null || fail "To lower the replica count, set hookImage to an image that also has the dike tool. No node was removed."
    members=$(dike nodes list --json --node "$SEEDS")
}

is_member() { [[ $members == *"\"$1\""* ]]; }

