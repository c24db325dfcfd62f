/** The tests that CI may skip. `test` is matched against `file > suite > title`. Any other skip is a failure there. */
const expectedSkips: readonly { readonly test: RegExp; readonly reason: string }[] = [
  {
    test: /conformance\/src\/clients\.test\.ts > .*\(a limit of the client: /,
    reason: "The client's driver declares that it lacks a feature which the scenario needs.",
  },
  {
    test: /clients\.test\.ts > confluent-kafka > transactions of another make /,
    reason: 'confluent-kafka writes these transactions for the other clients, and its own witnesses have none.',
  },
  {
    test: /elasticsearch\/index\.test\.ts > with a real server > /,
    reason: 'Neither Debian nor conda-forge has OpenSearch. OTTLA_TEST_OPENSEARCH_URL names a running one.',
  },
  {
    test: /platform\/src\/node\/(socket-calls\.test\.ts > .*\(this system does not let|sync-threads\.test\.ts > )/,
    reason: "These tests depend on the kernel's congestion settings and on the type of the temporary file system.",
  },
]

export function skipIsExpected(place: string, note: string | undefined): boolean {
  return expectedSkips.some(({ test }) => test.test(note === undefined ? place : `${place} (${note})`))
}
