#!/usr/bin/env bash
# Usage: images.sh FOLDER
# Creates an app from the template and this repository's packages. Writes its chart, and the "images" that kubelet.py runs. Needs kubectl.
set -euo pipefail

export MSBUILDDISABLENODEREUSE=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
mkdir -p "$1"
images=$(realpath "$1")
work=$images/work
dotnet=$(readlink -f "$(command -v dotnet)")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# Writes a program into an image's PATH that runs an assembly in its folder.
launcher() {
    mkdir -p "$images/$1/bin"
    printf '#!/bin/sh\ncd "%s" && exec "%s" "%s" "$@"\n' "$(dirname "$3")" "$dotnet" "$3" >"$images/$1/bin/$2"
    chmod +x "$images/$1/bin/$2"
}

# Takes a tag, and the sed script that changes the machine.
publish() {
    sed -i "$2" "$work/Shop/Shop.Machines/Counter.cs"
    NUGET_PACKAGES=$work/packages dotnet publish "$work/Shop/Shop.Web" --verbosity quiet --output "$images/$1/app"
    launcher "$1" entrypoint "$images/$1/app/Shop.Web.dll"
}

for project in analyzers/Dike.CodeFixes src/Dike.{Cli,OpenApi,Templates}; do
    dotnet build "$project" --verbosity quiet
done
for project in generators/Dike.Generators src/Dike src/Dike.{Paxos,Storage,Node,AspNetCore,OpenApi,Templates}; do
    dotnet pack "$project" --no-build --configuration Debug --verbosity quiet --output "$work/feed"
done

# A hive and a package folder of their own leave the developer's templates and cache alone.
dotnet new install "$work"/feed/Dike.Templates.*.nupkg --debug:custom-hive "$work/hive" >/dev/null
dotnet new dike --name Shop --output "$work/Shop" --feed "$work/feed" --no-update-check --debug:custom-hive "$work/hive" >/dev/null
cp -rT "$work/Shop/chart" "$images/chart"
diff -r src/Dike.Templates/content/chart "$images/chart"

publish shop/1 ''
publish shop/doubles 's/_value + n/_value + (2 * n)/'
publish shop/other-result 's/long Read() => _value/bool Read() => _value > 0/'
publish shop/renamed-field 's/bool Read() => _value > 0/long Read() => _value/; s/_value/_total/g'

for image in hook/kubectl hook/dike; do
    mkdir -p "$images/$image/bin"
    ln -sf $(command -v bash kubectl sleep base64 gzip) "$images/$image/bin"
done
cp -rT src/Dike.Cli/bin/Debug/net10.0 "$images/hook/dike/tool"
launcher hook/dike dike "$images/hook/dike/tool/Dike.Cli.dll"
rm -rf "$work"
