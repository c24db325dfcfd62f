import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect as connectTls, createSecureContext } from 'node:tls'
import { connect, succeeded } from '@ottla/client'
import { joinBytes } from '@ottla/protocol'
import { produceApi, saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import { type BrokerProgram, memoryOf, RawConnection, runProgram, workspaceFolder } from '@ottla/rig'
import { AclPolicy, bindingOf } from '@ottla/security/acl'
import { type Contestant, makeTopic, measured } from '../contest.ts'
import { framed, Pipeline, throwIfFailed } from '../load/pipeline.ts'
import { runProduceLoad } from '../load/produce-load.ts'
import { buildBatches, workloads } from '../load/workload.ts'
import { brokersOf, type CommonOptions, inTurn, parentFolderOf, programsOf, settingsOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { launchSecured, type SecuredBroker } from '../secured-launch.ts'
import { Latencies } from '../statistics.ts'

export const securityParts = ['decision', 'authorization', 'idle', 'passwords'] as const

export interface SecurityOptions extends CommonOptions {
  readonly bytes: number
  readonly connections: number
  readonly seconds: number
  readonly only?: readonly (typeof securityParts)[number][]
}

export const securityColumns: readonly Column[] = [
  { measure: 'nanoseconds', title: 'ns', digits: 0, better: 'less' },
  { measure: 'cpuRatio', title: 'CPU with/without', digits: 3, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
  { measure: 'refusedPerSecond', title: 'refused/s', digits: 0, better: 'more' },
  { measure: 'quietP99Ms', title: 'quiet p99 ms', digits: 2, better: 'less' },
  { measure: 'elsewhereP99Ms', title: 'p99 ms, logins at another broker', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
]

type Tell = (row: string, measures: Measures) => void
type Stage = SecuredBroker & { readonly contestant: Contestant }

const RULE_COUNT = 10_000
const ATTEMPTS_PER_SECOND = 1_000
const OPENED_AT_ONCE = 100
const anyone = { resourceType: 'topic', host: '*', operation: 'all', permission: 'allow' } as const
/** The ACLs: half literal and half prefixed, plus one that covers the benchmark's topics. */
const rules = [
  ...Array.from({ length: RULE_COUNT - 1 }, (_, index) => ({
    ...anyone,
    resourceName: `team-${index}.`,
    patternType: index % 2 === 0 ? ('literal' as const) : ('prefixed' as const),
    principal: `User:u${index % 500}`,
  })),
  { ...anyone, resourceName: 'bench-', patternType: 'prefixed', principal: 'User:ANONYMOUS' } as const,
]
const WITH_AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // Kafka's internal requests use the same principal as the benchmark.
  'allow.everyone.if.no.acl.found': 'true',
}

/** Measures the cost of authorization, idle TLS connections and failing logins. */
export async function benchSecurity(options: SecurityOptions, onRound: (round: Round) => void): Promise<void> {
  const isWanted = (part: (typeof securityParts)[number]) => options.only?.includes(part) ?? true
  for (const [index, program] of programsOf(await brokersOf(options)).entries()) {
    const tell: Tell = (row, measures) => onRound({ row, broker: program.name, measures })
    if (index === 0 && isWanted('decision')) for (let round = 0; round < options.rounds; round++) decide(tell)
    if (isWanted('authorization')) {
      await onStage(program, options, {}, (open) =>
        onStage(program, options, WITH_AUTHORIZER, (guarded) =>
          authorize(open.contestant, guarded.contestant, options, tell),
        ),
      )
    }
    if (isWanted('idle')) await onStage(program, options, {}, (stage) => holdIdle(stage, options, tell))
    if (isWanted('passwords')) {
      await onStage(program, options, {}, (stage) =>
        onStage(program, options, {}, (other) => failLogins(stage, other.saslPort, options, tell)),
      )
    }
  }
}

async function onStage(
  program: BrokerProgram,
  options: CommonOptions,
  own: Readonly<Record<string, string>>,
  work: (stage: Stage) => Promise<void>,
): Promise<void> {
  const secured = await launchSecured(program, {
    settings: { ...own, ...settingsOf(options) },
    ...parentFolderOf(options),
  })
  const { broker } = secured
  try {
    const client = await connect({ bootstrapServers: broker.bootstrap })
    const contestant = { name: broker.name, target: broker, pid: broker.pid, client }
    await work({ ...secured, contestant }).finally(() => client.close())
  } finally {
    await broker.dispose()
  }
}

function decide(tell: Tell): void {
  const policy = new AclPolicy({}, rules.map(bindingOf))
  const asked = rules.map(({ principal, resourceName }) => ({ principal, clientHost: '10.0.0.1', resourceName }))
  const count = 200 * asked.length
  const before = process.cpuUsage()
  for (let index = 0; index < count; index++) {
    const caller = asked[(index * 7919) % asked.length]!
    if (!policy.decide(caller, 'WRITE', 'TOPIC', caller.resourceName).isAllowed) throw new Error('a rule was not found')
  }
  const { user, system } = process.cpuUsage(before)
  tell(`a decision among ${RULE_COUNT} ACLs`, { nanoseconds: ((user + system) * 1000) / count })
}

/** Measures authorizer overhead with small batches, the worst case because each request is authorized. */
async function authorize(open: Contestant, guarded: Contestant, options: SecurityOptions, tell: Tell): Promise<void> {
  for (let from = 0; from < rules.length; from += 1_000)
    succeeded(await guarded.client.admin.acls.create(rules.slice(from, from + 1_000)))
  for (const [batchBytes, bytes] of [
    [1_000_000, options.bytes],
    [16_000, options.bytes / 4],
  ] as const) {
    const batches = await buildBatches(workloads[0]!, batchBytes, 8)
    // Round 0 is a warm-up and is not reported.
    for (let round = 0; round <= options.rounds; round++) {
      const seconds = new Map<Contestant, number>()
      for (const contestant of inTurn([open, guarded], round)) {
        const topic = await makeTopic(contestant, 8)
        const load = {
          topic,
          partitions: 8,
          batches,
          connections: 4,
          inFlight: 5,
          acks: -1,
          bytes,
          isIdempotent: false,
        }
        const { use } = await measured(contestant, () => runProduceLoad(contestant.target, load))
        seconds.set(contestant, use.cpuSeconds!)
        succeeded(await contestant.client.admin.topics.delete([topic]))
      }
      const cpuRatio = seconds.get(guarded)! / seconds.get(open)!
      if (round > 0) tell(`produce with ACLs, batches of ${batchBytes / 1000} KB`, { cpuRatio })
    }
  }
}

async function holdIdle({ broker, tls }: Stage, { connections: count }: SecurityOptions, tell: Tell): Promise<void> {
  const secureContext = createSecureContext({ ca: tls.authority })
  const held: RawConnection[] = []
  try {
    while (held.length < count) {
      const more = Array.from(
        { length: Math.min(OPENED_AT_ONCE, count - held.length) },
        () => new RawConnection(connectTls({ host: tls.host, port: tls.port, secureContext })),
      )
      held.push(...more)
      await Promise.all(more.map((connection) => connection.greet()))
    }
    tell(`${count} idle TLS connections`, { residentMb: (await memoryOf(broker.pid)).residentBytes / 1024 / 1024 })
  } finally {
    for (const connection of held) connection.close()
  }
}

/**
 * Measures produce latency during failing logins, which come from a separate process. As a control, the same logins are
 * sent to another broker, to show the delay caused by CPU contention alone.
 */
async function failLogins(
  { contestant, saslPort }: Stage,
  otherSaslPort: number,
  { rounds, seconds }: SecurityOptions,
  tell: Tell,
): Promise<void> {
  const topic = await makeTopic(contestant, 1)
  const [batch] = await buildBatches(workloads[0]!, 1_000, 1)
  const request = {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: topic, partitionData: [{ records: batch!.bytes }] }],
  }
  const pipeline = await Pipeline.open(contestant.target)
  const produce = async () => {
    const latencies = new Latencies()
    for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await delay(1)) {
      const sentMs = performance.now()
      const { responses } = await pipeline.ask(produceApi, 7, request)
      latencies.add(performance.now() - sentMs)
      throwIfFailed(responses[0]!.partitionResponses[0]!.errorCode, topic)
    }
    return latencies.summary().p99Ms
  }
  const login = joinBytes([
    ...framed(saslHandshakeApi, 1, { mechanism: 'PLAIN' }),
    ...framed(saslAuthenticateApi, 1, { authBytes: Buffer.from('\0ann\0wrong') }),
  ])
  const driver = join(workspaceFolder(), 'tools/bench/drivers/wrong-passwords.mjs')
  const produceBesideLogins = async (port: number) => {
    const args = [driver, port, ATTEMPTS_PER_SECOND, seconds, Buffer.from(login).toString('hex')].map(String)
    const [p99Ms, { stdout }] = await Promise.all([
      produce(),
      runProgram(process.execPath, args, { timeoutMs: (seconds + 60) * 1000 }),
    ])
    return { p99Ms, refusedPerSecond: Number(stdout.toString()) / seconds }
  }
  for (let round = 0; round <= rounds; round++) {
    const quietP99Ms = await produce()
    const elsewhereP99Ms = (await produceBesideLogins(otherSaslPort)).p99Ms
    const beside = await produceBesideLogins(saslPort)
    if (round > 0) tell('a producer beside wrong passwords', { ...beside, quietP99Ms, elsewhereP99Ms })
  }
  pipeline.close()
}
