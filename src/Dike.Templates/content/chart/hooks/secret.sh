# Runs first. Creates the cluster's secret, unless it exists.
# A template could not do that: under Argo CD, Helm cannot look the old value up, and each sync would make a new one.

# The kernel draws each UUID at random, so the image needs no openssl.
value=$(</proc/sys/kernel/random/uuid)$(</proc/sys/kernel/random/uuid)
body="{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"$NAME-secret\"}, \"stringData\": {\"secret\": \"${value//-/}\"}}"
if answer=$(kubectl create --raw "/api/v1/namespaces/$NAMESPACE/secrets" -f - 2>&1 >/dev/null <<<"$body"); then
    echo "Created the Secret $NAME-secret."
elif [[ $answer == *AlreadyExists* ]]; then
    echo "The Secret $NAME-secret exists, and stays as it is."
else
    fail "The Secret $NAME-secret cannot be created: $answer. Create one yourself, and name it in existingSecret."
fi
