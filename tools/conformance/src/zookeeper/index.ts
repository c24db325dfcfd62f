import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { type Client, type DelegationToken, succeeded } from '@ottla/client'
import { BrokerProcess, findJava, ottla, ottlaFile, runProgram } from '@ottla/rig'
import { until } from '../cluster/broker-cluster.ts'
import { viewDifferences } from '../handover/whole-view.ts'
import { viewTopics } from '../view/cluster-view.ts'
import {
  assignments,
  fill,
  findLoginProblems,
  logIn,
  settle,
  viewCluster,
  viewRecords,
  writeRecords,
} from './content.ts'
import { BROKER_IDS, CHROOT, OldCluster, type OldClusterOptions, SUPER_LOGIN } from './old-cluster.ts'

const scenarios: readonly OldClusterOptions[] = [
  // With protocol version 2.7, topics have no ids and partitions have no partition.metadata, as in older releases.
  {
    kafkaVersion: '2.8.2',
    hasTls: false,
    mechanism: 'SCRAM-SHA-512',
    settings: { 'inter.broker.protocol.version': '2.7' },
  },
  { kafkaVersion: '3.6.0', hasTls: true, mechanism: 'PLAIN', settings: {} },
]

export interface ZooKeeperOptions {
  /** Runs only the Kafka versions that start with this string. */
  readonly only?: string | undefined
  /** A directory in which to save the znodes and small files of each stopped cluster. */
  readonly record?: string | undefined
  readonly onStep: (scenario: string, step: string, problems: readonly string[]) => void
}

type Note = (step: string, problems: readonly string[]) => void

/** Migrates Kafka clusters from ZooKeeper to Ottla and back, and compares what clients see at each stage. */
export async function judgeZooKeeper({ only = '', record, onStep }: ZooKeeperOptions): Promise<void> {
  await findJava()
  for (const scenario of scenarios.filter(({ kafkaVersion }) => kafkaVersion.startsWith(only))) {
    const note: Note = (step, problems) => onStep(`kafka ${scenario.kafkaVersion}`, step, problems)
    const run = new RoundTrip(await OldCluster.launch(scenario), note)
    try {
      await run.fillKafka()
      if (record !== undefined) await save(run.old, join(record, `kafka-${scenario.kafkaVersion}.json`))
      await run.migrate()
      await run.useOttla()
      await run.goBack()
    } catch (error) {
      const outputs = [run.old, ...run.nodes].flatMap(({ output }) => output.split('\n').slice(-2))
      note('broke off', [(error as Error).stack ?? String(error), ...outputs])
    } finally {
      await run.dispose()
    }
  }
}

const KEPT_TOPICS = Object.keys(assignments).filter((name) => name !== 'doomed')

class RoundTrip {
  readonly old: OldCluster
  nodes: BrokerProcess[] = []
  readonly #note: Note
  #client!: Client
  #token!: DelegationToken
  #expected = new Map<string, string[]>()
  #topicIds: string[] = []
  /** A producer whose transaction stays open during the migration. */
  #open!: ReturnType<Client['producer']>

  constructor(old: OldCluster, note: Note) {
    this.old = old
    this.#note = note
  }

  async fillKafka(): Promise<void> {
    const { old } = this
    const client = await logIn(old.bootstrap, 'PLAIN', 'admin', 'admin-secret')
    this.#client = client
    this.#token = await fill(client)
    this.#open = client.producer({ transactionalId: 'open', transactionTimeoutMs: 900_000 })
    await this.#open.begin()
    await this.#open.send('payments', { key: 'open', value: 'pending' })
    await settle(client)
    const offline = await viewRecords(client, ['only-on-3'])
    this.#topicIds = await this.#viewTopicIds()
    this.#note(
      'a dry run reports the running brokers',
      await this.#expect(1, /still running/, ...this.#files, '--dry-run'),
    )
    const check = await this.#ottla('check', '-b', old.bootstrap, '--command-config', this.#clientSettings())
    this.#note('migrate check names the command', check.output.includes('from-zookeeper') ? [] : [check.output])
    // Without broker 3, one partition is offline, and a reassignment and a deletion cannot finish.
    await old.stop(3)
    const move = { version: 1, partitions: [{ topic: 'moving', partition: 0, replicas: [3, 2] }] }
    await old.ask('shell', `create ${CHROOT}/admin/reassign_partitions ${JSON.stringify(move)}`)
    await until(
      'the reassignment has begun',
      async () => ((await client.admin.partitions.moves()).length > 0 ? [] : ['moving']),
      30_000,
    )
    await old.ask('shell', `create ${CHROOT}/admin/delete_topics/doomed`)
    await writeRecords(client, 'shop.orders.v1', 'without 3')
    const online = await viewRecords(
      client,
      KEPT_TOPICS.filter((name) => name !== 'only-on-3'),
    )
    this.#expected = new Map([...offline, ...online, ...(await viewCluster(client))])
    await old.stop(2)
    await old.stop(1)
  }

  async migrate(): Promise<void> {
    const { old } = this
    const [znodes, files] = [JSON.stringify(await old.znodes()), JSON.stringify(readFiles(old))]
    const changed = () => (JSON.stringify(readFiles(old)) === files ? [] : ['the log directories have changed'])
    const bare = (...more: string[]) => this.#ottla('from-zookeeper', ...this.#files, '--dry-run', ...more)
    const anonymous = await bare()
    this.#note('protected znodes need a login', /denies/.test(anonymous.output) ? [] : [anonymous.output])
    writeFileSync(join(old.folder, 'digest'), `${SUPER_LOGIN}\n`)
    const digest = await bare('--digest-file', join(old.folder, 'digest'))
    this.#note('a dry run with a digest login changes nothing', digest.code === 0 ? changed() : [digest.output])
    const controllers = BROKER_IDS.map((id) => `${id}@127.0.0.1:${old.portsOf(id).controller}`).join()
    const options = ['--controllers', controllers, '--write']
    this.#note(
      'all brokers migrate in one run',
      await this.#expect(0, /./, ...this.#files, ...options, join(old.folder, 'all')),
    )
    this.#note('--undo restores every file', [...(await this.#expect(0, /./, ...this.#files, '--undo')), ...changed()])
    for (const id of BROKER_IDS) {
      const problems = await this.#expect(0, /./, old.settingsFileOf(id), ...options, this.#newFileOf(id))
      this.#note(`broker ${id} migrates by itself`, problems)
    }
    this.#note('ZooKeeper is unchanged', JSON.stringify(await old.znodes()) === znodes ? [] : ['znodes differ'])
  }

  async useOttla(): Promise<void> {
    const client = this.#client
    const launch = async (id: number) => {
      const command = () => ({ file: process.execPath, args: [ottlaFile(), 'broker', 'start', this.#newFileOf(id)] })
      const ports = [this.old.portsOf(id).clients]
      this.nodes.push(await BrokerProcess.launch({ ...ottla(), command }, { ports }))
    }
    // Broker 3 lacks records, so it must not become a leader by starting first.
    await Promise.all(BROKER_IDS.toReversed().map(launch))
    await this.#compare('Ottla', KEPT_TOPICS)
    const ids = await this.#viewTopicIds()
    const lost = this.#topicIds.filter((line) => !ids.includes(line) && !/^doomed|A{22}$/.test(line))
    this.#note('topics keep their ids', lost)
    const [moving] = succeeded(await client.admin.topics.describe(['moving']))
    const replicas = moving!.partitions[0]!.replicas.join()
    this.#note('the reassignment has finished', replicas === '3,2' ? [] : [`the replicas are ${replicas}`])
    this.#note(
      'the deletion has finished',
      ids.filter((line) => line.startsWith('doomed')),
    )
    await this.#open.commit()
    await this.#open.close()
    succeeded(
      await client.admin.topics.create([
        { name: 'new', assignment: [[2, 3]], configs: { 'cleanup.policy': 'compact' } },
      ]),
    )
    const topics = [...KEPT_TOPICS, 'new']
    for (const topic of topics) await writeRecords(client, topic, 'on Ottla')
    const producer = client.producer({ transactionalId: 'ledger' })
    await producer.transaction((one) => one.sendOffsets([{ topic: 'new', partition: 0, offset: 2 }], 'billing/eu'))
    await producer.close()
    await settle(client)
    this.#expected = new Map([...(await viewRecords(client, topics)), ...(await viewCluster(client))])
    const isCommitted = this.#expected.get('payments-0: read_committed')!.some((line) => line.includes('pending'))
    this.#note('the open transaction commits', isCommitted ? [] : ['its record is not visible'])
    await Promise.all(this.nodes.map((node) => node.stop()))
  }

  async goBack(): Promise<void> {
    const { old } = this
    const script = join(old.folder, 'commands.txt')
    this.#note(
      '--undo asks to update ZooKeeper',
      await this.#expect(1, /zookeeper-shell/, ...this.#files, '--undo', '--write', script),
    )
    for (const line of readFileSync(script, 'utf8').trim().split('\n')) await old.ask('shell', line)
    // Ottla has set aside the log of the deleted topic, which the operator must remove.
    for (const path of Object.keys(readFiles(old)).filter((one) => one.endsWith('-stray'))) {
      rmSync(join(old.folder, path), { recursive: true })
    }
    this.#note('--undo then succeeds', await this.#expect(0, /./, ...this.#files, '--undo'))
    for (const id of BROKER_IDS) await old.start(id)
    await this.#compare('Kafka', [...KEPT_TOPICS, 'new'])
    for (const topic of [...KEPT_TOPICS, 'new']) await writeRecords(this.#client, topic, 'on Kafka again')
    await settle(this.#client)
    this.#note('Kafka accepts and replicates new records', [])
  }

  async dispose(): Promise<void> {
    await Promise.allSettled(this.nodes.map((node) => node.dispose()))
    this.old.dispose()
    await Promise.allSettled([this.#open?.close({ timeoutMs: 0 })])
    await this.#client?.close()
  }

  async #compare(who: string, topics: readonly string[]): Promise<void> {
    await settle(this.#client)
    const found = new Map([...(await viewRecords(this.#client, topics)), ...(await viewCluster(this.#client))])
    const step = `${who} has the same records, offsets, transactions, settings, ACLs, users, quotas and tokens`
    this.#note(step, viewDifferences(this.#expected, found))
    this.#note(`${who} accepts the same logins`, await findLoginProblems(this.old.bootstrap, this.#token))
  }

  async #viewTopicIds(): Promise<string[]> {
    return (await viewTopics(this.#client)).map(({ name, id }) => `${name} ${id}`)
  }

  get #files(): string[] {
    return BROKER_IDS.map((id) => this.old.settingsFileOf(id))
  }

  #newFileOf(id: number): string {
    return join(this.old.folder, `new-${id}.properties`)
  }

  #clientSettings(): string {
    const file = join(this.old.folder, 'client.properties')
    const login =
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret";'
    writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`)
    return file
  }

  async #expect(code: number, pattern: RegExp, ...args: string[]): Promise<string[]> {
    const run = await this.#ottla('from-zookeeper', '--jaas-file', this.old.jaasFile, ...args)
    return run.code === code && pattern.test(run.output)
      ? []
      : [`exit code ${run.code}`, ...run.output.split('\n').slice(-9)]
  }

  async #ottla(...args: string[]): Promise<{ code: number; output: string }> {
    const { code, stdout, stderr } = await runProgram(process.execPath, [ottlaFile(), 'migrate', ...args])
    return { code, output: `${stdout}${stderr}`.replace(/ {2,}/g, '  ') }
  }
}

/** Reads the log directories. A directory is `null`, and a file other than the small text files is its size. */
function readFiles(old: OldCluster): Record<string, string | number | null> {
  const paths = BROKER_IDS.flatMap((id) => old.logDirsOf(id))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name)),
    )
    .filter((path) => !/\.lock$/.test(path))
  const read = (path: string) => {
    if (statSync(path).isDirectory()) return null
    const isText = ['meta.properties', 'partition.metadata', 'leader-epoch-checkpoint'].includes(basename(path))
    return isText ? readFileSync(path, 'utf8') : statSync(path).size
  }
  return Object.fromEntries(paths.sort().map((path) => [relative(old.folder, path), read(path)]))
}

/** Saves the fixture of the tests in `packages/zookeeper-migration`. */
async function save(old: OldCluster, file: string): Promise<void> {
  const files = Object.entries(readFiles(old)).filter(([, content]) => typeof content !== 'number')
  const settings = BROKER_IDS.map((id) => old.settingsFileOf(id)).map((path) => [
    basename(path),
    readFileSync(path, 'utf8').replaceAll(old.folder, ''),
  ])
  const section = (entries: unknown[][]) =>
    entries.map((entry) => entry.map((part) => JSON.stringify(part)).join(': ')).join(',\n')
  const znodes = section(Object.entries(await old.znodes()))
  writeFileSync(file, `{"znodes": {\n${znodes}\n}, "files": {\n${section([...settings, ...files])}\n}}\n`)
}
