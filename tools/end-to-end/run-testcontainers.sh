#!/bin/bash
# Runs one example of docs/deploy/testcontainers.md with the real module. Needs Docker, and the image that the page builds.
set -euo pipefail

language=${1:?usage: run-testcontainers.sh js|java|go|python}
example=$(awk -v fence='```'"$language" '/^```/ { inside = $1 == fence; next } inside' "$(dirname "$0")/../../docs/deploy/testcontainers.md")
: "${example:?the page has no example in $language}"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"

case $language in
  js)
    npm install --prefix . @testcontainers/kafka@12
    command=(node example.mjs)
    ;;
  java)
    cat >pom.xml <<'POM'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>example</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><version>2.0.2</version></dependency>
  </dependencies>
</project>
POM
    mvn --batch-mode --quiet dependency:copy-dependencies
    command=(java -cp "$(printf '%s:' target/dependency/*)" Example.java)
    ;;
  go)
    go mod init example
    go get github.com/testcontainers/testcontainers-go/modules/kafka@v0.40.0
    command=(go run example.go)
    ;;
  python)
    python3 -m venv environment
    environment/bin/pip install 'testcontainers~=4.15'
    command=(environment/bin/python example.py)
    ;;
esac

echo "$example" >"${command[-1]}"
"${command[@]}" | grep -E ':[0-9]+'
