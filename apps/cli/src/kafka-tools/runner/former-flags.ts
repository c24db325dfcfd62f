import { UsageError } from '../../errors/user-errors.ts'
import { printNotice } from '../../output/status-line.ts'

const BROKER_LIST = { 'broker-list': 'bootstrap-server' }

/** The flags of Kafka 3.9's tools that have another name in Kafka 4, by tool. Each takes a value. */
const RENAMED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'kafka-console-consumer': { whitelist: 'include' },
  'kafka-console-producer': BROKER_LIST,
  'kafka-consumer-perf-test': BROKER_LIST,
  'kafka-get-offsets': BROKER_LIST,
  'kafka-replica-verification': { 'topic-white-list': 'topics-include' },
  'kafka-streams-application-reset': { 'bootstrap-servers': 'bootstrap-server' },
  'kafka-verifiable-consumer': BROKER_LIST,
  'kafka-verifiable-producer': BROKER_LIST,
}

/** The flags that Kafka 3.9 accepts with a value, but ignores. */
const IGNORED: Readonly<Record<string, readonly string[]>> = {
  'kafka-consumer-perf-test': ['threads', 'num-fetch-threads'],
}

const ZOOKEEPER_ADVICE =
  "The tools no longer connect to ZooKeeper. Use --bootstrap-server HOST:PORT with a broker's address, and " +
  '--command-config FILE for TLS and logins. This also works with brokers that still use ZooKeeper.\n' +
  'In a container, use the address that the broker advertises to other containers: the entry of its ' +
  'KAFKA_ADVERTISED_LISTENERS that has its service name, and not localhost.\n' +
  'To move such a cluster to Ottla, see ottla migrate from-zookeeper --help.'

/** Explanations of the flags that need ZooKeeper, which Kafka 4 and Ottla do not have. */
const REMOVED: ReadonlyMap<string, string> = new Map([
  ['zookeeper', ZOOKEEPER_ADVICE],
  ['zk-tls-config-file', ZOOKEEPER_ADVICE],
  ...['authorizer', 'authorizer-properties'].map(
    (flag) => [flag, `ACLs are changed through the brokers, with their own authorizer. ${ZOOKEEPER_ADVICE}`] as const,
  ),
])

/**
 * Translates a command line for one of Kafka 3.9's tools to the flags of Kafka 4, so that old scripts keep working.
 * Throws a `UsageError` with advice for a flag that needs ZooKeeper.
 */
export function translateFormerFlags(tool: string, args: readonly string[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length
  const names = args.slice(0, end).map((word) => /^--?([a-z-]+)(?:=|$)/.exec(word)?.[1])
  const renamed = new Map(Object.entries(RENAMED[tool] ?? {}))
  const translated: string[] = []
  for (let index = 0; index < args.length; index++) {
    const [word, name] = [args[index]!, names[index] ?? '']
    const [advice, current] = [REMOVED.get(name), renamed.get(name)]
    if (advice !== undefined) throw new UsageError(`--${name} is not supported. ${advice}`)
    // As in Kafka 3.9, the current name takes precedence if both are given.
    const isOverridden = current !== undefined && names.includes(current)
    if (isOverridden || IGNORED[tool]?.includes(name)) {
      printNotice(`Warning: --${name} is ignored${isOverridden ? `, because --${current} is given` : ''}.`)
      if (!word.includes('=')) index += 1
    } else if (current !== undefined) translated.push(word.replace(/^[^=]+/, `--${current}`))
    else translated.push(word)
  }
  return translated
}
