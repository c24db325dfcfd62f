/** A part of the second tier. It has the test files that match `files`, and the tests that have its name as a tag. */
export interface Suite {
  readonly name: string
  readonly description: string
  readonly files: RegExp
  /** The option without which the suite cannot run. */
  readonly needs?: 'outside'
}

/**
 * A file belongs to the first suite that matches it. The suites start in this order. Those that compute in the workers
 * come before `browser`, because Playwright leaves an `AsyncLocalStorage` enabled, which slows every later promise.
 */
export const suites: readonly Suite[] = [
  {
    name: 'release',
    description: 'Test files of the release tier; runs only if it is named',
    files: /\.release\.test\.ts$/,
  },
  { name: 'sim', description: 'The simulator, with every seed', files: /^tools\/sim\// },
  {
    name: 'slow',
    description: 'The costly tests of the packages and apps',
    files: /^(?!packages\/connect-databases\/).*\.slow\.test\.ts$/,
  },
  {
    name: 'manual',
    description: 'Every page of the manual, and the examples in TSDoc',
    files: /^tools\/workspace\/src\/(readme|tsdoc)-examples\./,
  },
  {
    name: 'packaging',
    description: 'Installation from packages, and a rehearsal of a release',
    files: /^tools\/workspace\/src\/(published|release|first-start)/,
  },
  {
    name: 'outside',
    description: 'Recordings that are not in this repository; needs --outside DIR',
    files: /^tools\/conformance\/src\/outside\./,
    needs: 'outside',
  },
  {
    name: 'conformance',
    description: "Other clients, and the recordings of Kafka's and Debezium's behaviour",
    files: /^tools\/conformance\//,
  },
  {
    name: 'databases',
    description: 'Connectors and tiered storage with PostgreSQL, MySQL, MariaDB, MongoDB, Redis and MinIO',
    files: /^packages\/connect-databases\/src\/(index\.|cdc\/\w+\/\w+-cdc\.|.*\.slow\.test\.ts$)/,
  },
  {
    name: 'tools',
    description: 'The benchmarks, the mutation tester, the test runner, and the costly checks of types',
    files: /^tools\/(bench|mutate)\/|^tools\/workspace\/src\/(type-checks|tiers\/test-runner)\./,
  },
  {
    name: 'browser',
    description: 'The console and the documentation site in Chromium',
    files: /^tools\/(end-to-end\/src\/console|site)\//,
  },
  {
    name: 'end-to-end',
    description: 'Real processes under kills, full disks and upgrades; the deployment files',
    files: /^tools\/end-to-end\/|^examples\/nestjs\//,
  },
]

/** Returns the suite that has all tests of a file. Without one, the file's untagged tests are in the first tier. */
export function suiteOfFile(file: string): string | undefined {
  return suites.find(({ files }) => files.test(file))?.name
}

/** Returns the suites that a file's source mentions in a `tags` option. Importing every file to ask would take a minute. */
export function suitesTaggedIn(source: string): string[] {
  const tags = [...source.matchAll(/\btags: ([^}\n]*)/g)].map(([, value]) => value).join()
  return suites.map(({ name }) => name).filter((name) => tags.includes(`'${name}'`))
}
