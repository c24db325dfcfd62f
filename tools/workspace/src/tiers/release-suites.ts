import { suites } from './suites.ts'

/** A part of `npm run test:release`. Split a suite before it needs 30 minutes on two cores. */
export interface ReleaseSuite {
  readonly name: string
  /** Shell commands that run in the root, one after the other. `$SEED` is a new seed, which is stored with the result. */
  readonly steps: readonly string[]
  /** The option without which the suite cannot run. Its steps get the value as `$INPUT`. */
  readonly needs?: 'outside' | 'base-image'
  /**
   * Replaces the trace of the steps. `own` is for another run of this runner, which keeps results by itself, and gets its flag as
   * `$REUSE`. `code` stands for all files outside `docs/`, and is for programs that cannot run with a trace.
   */
  readonly inputs?: 'own' | 'code'
  /** The steps of suites with the same lock never run at once. */
  readonly lock?: string
  /** Runs on the CPU time that the other suites leave. No result of such a suite may depend on its speed. */
  readonly isBackground?: true
  /** An estimate of the cores that a step keeps busy, from its CPU time divided by its time. */
  readonly cores?: number
  /** A rough time, by which the suite starts early on a machine that has not measured it yet. */
  readonly minutes?: number
}

const commandsOf =
  (tool: string) =>
  (...commands: string[]) =>
    commands.map((command) => `node tools/${tool}/bin/${tool}.js ${command}`)
const conformance = commandsOf('conformance')
const endToEnd = commandsOf('end-to-end')
const sim = commandsOf('sim')

const TEST = 'node tools/workspace/test.mjs'
/** Each of these starts as many tests as the cores allow, but its last files leave some idle. */
const NESTED = { lock: 'cores', inputs: 'own', cores: 1.3, minutes: 10 } as const
const CORES_OF_JOBS = {
  service: 0.3,
  processor: 0.65,
  queue: 0.3,
  replica: 0.7,
  'live-view': 0.65,
  archive: 0.65,
  cluster: 0.8,
  integration: 0.45,
}
const RECORDINGS = 'tools/conformance/recordings'

/** Returns the suites in which nodes of a Kafka version and of Ottla form one cluster. */
function listMixedSuites(version: string): ReleaseSuite[] {
  const quorums = [0, 1, 2, 3].map((count) => ({
    name: `quorum-${version}-${count}`,
    steps: conformance(`quorum --only '${count} kafka ${version}'`),
    cores: 0.8,
    minutes: 5,
  }))
  const clusters = [1, 2].map((count) => ({
    name: `mixed-${version}-${count}`,
    steps: conformance(`cluster --only '${count} kafka ${version}'`),
    minutes: 5,
  }))
  const migrations = ['by reassignment', 'in place'].map((way) => ({
    name: `migrate-${version}-${way.replace(' ', '-')}`,
    steps: conformance(`cluster --only 'from kafka ${version} to ottla and back, ${way}'`),
    cores: 0.8,
  }))
  return [...quorums, ...clusters, ...migrations]
}

/** A command without a seed draws a new one, and prints it. */
export const releaseSuites: readonly ReleaseSuite[] = [
  { name: 'node-26', steps: [`npm exec --yes --package=node@26 -- ${TEST} $REUSE`], ...NESTED },
  ...suites.map(
    ({ name }): ReleaseSuite =>
      name === 'outside'
        ? { name, steps: [`${TEST} --second-tier outside --outside "$INPUT" $REUSE`], needs: 'outside', ...NESTED }
        : { name, steps: [`${TEST} --second-tier ${name} $REUSE`], ...NESTED },
  ),
  ...['8.4', '9.6'].map((version) => ({
    name: `postgresql-18-mysql-${version}`,
    steps: [
      `OTTLA_MYSQLD= OTTLA_POSTGRES_BIN= OTTLA_MYSQL_VERSION=${version} OTTLA_POSTGRES_VERSION=18 bash -c '. .ci/install && ${TEST} --second-tier databases $REUSE'`,
    ],
    ...NESTED,
  })),
  {
    name: 'sweep',
    // It has several steps, so that an interruption loses only one.
    steps: [1, 2, 3, 4].flatMap((part) => sim(`sweep --cpu 10m --jobs 1 --from "${part}$SEED"`)),
    isBackground: true,
  },
  { name: 'replication', steps: endToEnd('replication --minutes 15 --seed "$SEED"'), cores: 0.6, minutes: 15 },
  { name: 'disks', steps: endToEnd('full-disk', 'lost-disk', 'rot') },
  { name: 'broker-faults', steps: endToEnd('cluster', 'kill', 'quorum', 'grow', 'eos') },
  {
    name: 'network-threads',
    steps: [...conformance('secure-clients', 'clients --client java'), ...endToEnd('cluster', 'eos')].map(
      (step) => `OTTLA_NETWORK_THREADS=on ${step}`,
    ),
    cores: 0.8,
  },
  { name: 'service-faults', steps: endToEnd('sql', 'streams', 'registry', 'connect', 'connectors') },
  ...Object.entries(CORES_OF_JOBS).map(([job, cores]) => ({
    name: `job-${job}`,
    steps: endToEnd(`jobs ${job} --packed`),
    cores,
    minutes: 15,
  })),
  { name: 'job-service-kafka', steps: endToEnd('jobs service --kafka 4.4.0'), minutes: 15 },
  // When the only broker restarts, Kafka 4.3 and 4.4 can drop a transaction's marker (KAFKA-20734), which stalls a query.
  { name: 'job-live-view-kafka', steps: endToEnd('jobs live-view --kafka 4.2.0'), cores: 1.2, minutes: 15 },
  { name: 'job-processor-kafka', steps: endToEnd('jobs processor --kafka 4.2.0'), cores: 1.2, minutes: 15 },
  { name: 'timers-memory', steps: commandsOf('bench')('streams --only timers --records 1 --rounds 1'), cores: 0.8 },
  { name: 'upgrade-brokers', steps: endToEnd('upgrade'), lock: 'old builds', cores: 0.8, minutes: 10 },
  {
    name: 'upgrade-services',
    lock: 'old builds',
    cores: 1.5,
    steps: endToEnd(
      'upgrade-platform',
      'upgrade-platform --from 0.3.0',
      'upgrade-platform --from 0.4.0',
      'upgrade-platform --from 0.5.0',
      'upgrade-platform --from 0.6.0',
    ),
  },
  {
    name: 'upgrade-sql',
    lock: 'old builds',
    cores: 0.25,
    steps: [2, 3, 4, 5, 6].flatMap((minor) => endToEnd(`sql-upgrade 0.${minor}.0`)),
  },
  {
    name: 'platforms',
    steps: ['node tools/workspace/try-platform.mjs here macos wine arm64'],
    inputs: 'code',
    cores: 1,
  },
  { name: 'deploy', steps: endToEnd('deploy', 'compose-files tools/end-to-end/compose-files'), inputs: 'code' },
  {
    name: 'images',
    // One step, because a reused build would leave the images of whichever commit was built last.
    steps: [endToEnd('build-images --base "$INPUT"', 'deploy --images').join(' && ')],
    needs: 'base-image',
    inputs: 'code',
  },
  { name: 'soak', steps: endToEnd('soak --minutes 20 --collect'), cores: 0.15, minutes: 20 },
  {
    name: 'recordings',
    steps: conformance(
      `tools ${RECORDINGS}/tools --in-process`,
      `kafka-acls ${RECORDINGS}/tools/tool-runs.jsonl`,
      `kafka-configs ${RECORDINGS}/tools/tool-runs.jsonl`,
      `quotas ${RECORDINGS}/security/quotas.jsonl`,
      `debezium ${RECORDINGS}/debezium`,
    ),
  },
  { name: 'clients-java', steps: conformance('clients --client java', 'secure-clients', 'share') },
  {
    name: 'clients-other',
    steps: [
      ...conformance('registry', 'http', 'sql-clients'),
      'node examples/test-broker/run.mjs',
      'node tools/workspace/try-testing.mjs',
    ],
  },
  { name: 'failover-java', steps: conformance('clients --failover --client java') },
  { name: 'failover-native', steps: conformance('clients --failover --client kcat kafka-python confluent-kafka') },
  { name: 'failover-node', steps: conformance("clients --failover --client kafkajs platformatic 'ottla client'") },
  { name: 'kafka-responses', steps: conformance('release 4.4.0', 'compare', 'compare-deletes') },
  { name: 'kafka-broker', steps: [...conformance('client --broker kafka'), ...endToEnd('sql --kafka 4.4.0')] },
  { name: 'kafka-broker-3.9.1', steps: conformance('client --broker kafka --kafka-version 3.9.1') },
  { name: 'kafka-directories', steps: conformance('handover', 'zookeeper') },
  { name: 'kafka-nodes', steps: conformance('combined', 'secure-cluster', 'tiered-cluster') },
  { name: 'kafka-balancer', steps: conformance('cluster --only balancer') },
  { name: 'flink', steps: conformance(`sql-flink ${RECORDINGS}/flink`) },
  { name: 'kafka-links', steps: conformance('links') },
  { name: 'kafka-link-limits', steps: conformance('link-limits') },
  {
    name: 'kafka-streams',
    steps: conformance(
      'streams-fuzz --seeds "$SEED-$((SEED + 999))"',
      'streams-mixed',
      'streams-mixed --protocol streams',
    ),
  },
  {
    name: 'kafka-connect',
    steps: conformance('connect-group', 'mirror-maker', 'debezium-takeover mysql', 'debezium-takeover mariadb'),
  },
  ...['4.4.0', '3.9.1'].flatMap(listMixedSuites),
]
