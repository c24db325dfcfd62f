/** A part of the second tier. It has the tests that have its name as a tag. */
export interface Suite {
  readonly name: string
  readonly description: string
  /** The option without which the suite cannot run. */
  readonly needs?: 'outside'
}

/** After the long files, the suites start in this order. The last has short files, which keep all cores busy to the end. */
export const suites: readonly Suite[] = [
  { name: 'release', description: 'Tests of the release tier; runs only if it is named' },
  { name: 'sim', description: 'The simulator, with every seed' },
  { name: 'manual', description: 'Every page of the manual, and the examples in TSDoc' },
  { name: 'packaging', description: 'Installation from packages, and a rehearsal of a release' },
  { name: 'outside', description: 'Recordings that are not in this repository; needs --outside DIR', needs: 'outside' },
  { name: 'conformance', description: "Other clients, and the recordings of Kafka's and Debezium's behaviour" },
  {
    name: 'databases',
    description: 'Connectors and tiered storage with PostgreSQL, MySQL, MariaDB, MongoDB, Redis and MinIO',
  },
  {
    name: 'tools',
    description: 'The benchmarks, the mutation tester, the test runner, and the costly checks of types',
  },
  { name: 'browser', description: 'The console and the documentation site in Chromium' },
  { name: 'end-to-end', description: 'Real processes under kills, full disks and upgrades; the deployment files' },
  { name: 'slow', description: 'The costly tests of the packages and apps' },
]

/** Rough times of the longest files, by which they start first on a machine that has not measured them yet. */
export const SECONDS_OF_LONG_FILES: Readonly<Record<string, number>> = {
  'tools/workspace/src/apps.test.ts': 60,
  ...Object.fromEntries([1, 2, 3, 4].map((part) => [`tools/workspace/src/pages/part-${part}.test.ts`, 150])),
  'tools/conformance/src/clients.test.ts': 500,
  'tools/conformance/src/recordings.test.ts': 300,
  'tools/conformance/src/debezium/replay-task.test.ts': 300,
  'tools/end-to-end/src/jobs/years/index.test.ts': 300,
  'tools/end-to-end/src/procedures/procedures.test.ts': 200,
}

export const LONG = {
  name: 'long',
  description: 'Tests of a suite that CI leaves out, so that it ends within 45 minutes',
}

/** Returns the suite of a test with these tags, or undefined if it is in the first tier. The outermost tag decides. */
export function findSuite(tags: readonly string[]): string | undefined {
  return tags.find((tag) => suites.some(({ name }) => name === tag))
}

/**
 * Reads the tags of a whole file, and the suites that its `tags` options mention. This lets a run import only the files
 * that may have tests for it.
 */
export function readTags(source: string): { ofFile: string[]; ofTests: string[] } {
  const options = [...source.matchAll(/\btags: ([^}\n]*)/g)].map(([, value]) => value).join()
  return {
    ofFile: [...source.matchAll(/(?:\/\/|\*)\s*@module-tag\s+([\w/-]+)/g)].map(([, tag]) => tag!),
    ofTests: suites.map(({ name }) => name).filter((name) => options.includes(`'${name}'`)),
  }
}
