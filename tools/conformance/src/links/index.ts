import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { type Client, connect, succeeded } from '@ottla/client'
import {
  kafkaNode,
  ottlaFile,
  ottlaNode,
  runProgram,
  ThreeNodes,
  type ThreeNodesOptions,
  until,
  workspaceFolder,
} from '@ottla/rig'
import { parseCodeBlocks } from '@ottla/rig/code-blocks'
import { WITH_AUTHORIZER } from '../security/secured-broker.ts'
import { Applications } from './applications.ts'
import { launchSource, NODE_SETTINGS, type Source } from './sources.ts'

const PAGE = 'docs/migrate/from-kafka.md'
const VERSIONS = ['4.4.0', '3.9.1', '2.8.2']
const TOPICS = ['orders', 'payments', 'totals']
const PARTITIONS = [0, 1, 2]
const PASSWORD = 'a-password-that-must-not-leak'

type Note = (step: string, problems: readonly string[]) => void

/** Moves running Java applications from Apache Kafka to Ottla, with the files and commands of the migration guide. */
export async function judgeLinks(
  only: string,
  onStep: (scenario: string, ...step: Parameters<Note>) => void,
): Promise<void> {
  for (const version of VERSIONS.filter((each) => each.startsWith(only))) {
    const note: Note = (step, problems) => onStep(`kafka ${version}`, step, problems)
    const migration = new Migration(await launchSource(version), note)
    try {
      await migration.run()
    } catch (error) {
      note('broke off', ((error as Error).stack ?? String(error)).split('\n'))
    } finally {
      await migration.dispose()
    }
  }
}

class Migration {
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-links-'))
  readonly #source: Source
  readonly #note: Note
  readonly #cleanups: (() => unknown)[] = []
  #target!: ThreeNodes
  #printed = ''

  constructor(source: Source, note: Note) {
    this.#source = source
    this.#note = note
  }

  async run(): Promise<void> {
    const kafka = await this.#prepareSource()
    const ottla = await this.#launchTarget(ottlaNode)
    const before = await this.#startApplications('before', this.#source.settings)
    await before.until('Streams counts', async () => (await sumTotals(kafka)) > 0)
    await this.#runBlock('ottla acls')
    await this.#runBlock('ottla links create')
    await before.produceMore()
    await this.#runBlock('ottla links describe')
    const declined = await ottla.admin.links.promote('old', { timeoutMs: 3_000 }).then(() => 'promoted', String)
    this.#note('promotion is declined while producers write', declined.includes('Stop its producers') ? [] : [declined])
    await this.#target.node(1).stop()
    await before.produceMore()
    await this.#target.startAll()
    // Stopping the consumers first leaves them a backlog to continue with.
    await before.stop('consumers')
    await before.produceMore()
    await before.stop('producers')
    await this.#runBlock('ottla links promote')
    this.#compare('all records are the same', await readAll(ottla), await readAll(kafka))
    const acls = { principal: 'User:shop' }
    this.#compare('the ACLs are the same', await ottla.admin.acls.list(acls), await kafka.admin.acls.list(acls))
    await kafka.close()
    await this.#source.dispose()
    await this.#continueOn(ottla, before)
    this.#note('the password is in no output and no log directory', this.#findPassword())
    await this.#returnToKafka(ottla)
    await this.#launchTarget(ottlaNode)
    await this.#runBlock('ottla links delete')
  }

  async dispose(): Promise<void> {
    for (const cleanup of this.#cleanups.reverse()) await cleanup()
    await this.#source.dispose()
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }

  async #prepareSource(): Promise<Client> {
    const { settings, certificate } = this.#source
    const client = await this.#connect(settings)
    const { admin } = client
    succeeded(await admin.topics.create(TOPICS.map((name) => ({ name, partitions: PARTITIONS.length }))))
    succeeded(await admin.scramUsers.set([{ user: 'link', mechanism: 'SCRAM-SHA-512', password: PASSWORD }]))
    succeeded(
      await admin.acls.create([
        {
          resourceType: 'topic',
          resourceName: 'orders',
          principal: 'User:shop',
          operation: 'write',
          permission: 'allow',
        },
      ]),
    )
    writeFileSync(
      join(this.#folder, 'admin.properties'),
      Object.entries(settings)
        .map((entry) => entry.join('='))
        .join('\n'),
    )
    writeFileSync(join(this.#folder, 'kafka-ca.pem'), certificate)
    writeFileSync(join(this.#folder, 'old.properties'), this.#readBlock('sasl.jaas.config'))
    return client
  }

  async #launchTarget(programOf: ThreeNodesOptions['programOf']): Promise<Client> {
    const settings = {
      ...NODE_SETTINGS,
      ...WITH_AUTHORIZER,
      'super.users': 'User:ANONYMOUS',
      'cluster.link.config.dir': this.#folder,
    }
    const folderOf = (id: number) => {
      const folder = join(this.#folder, 'nodes', String(id))
      mkdirSync(folder, { recursive: true })
      return folder
    }
    const target = await ThreeNodes.launch({ programOf, settings, folderOf })
    this.#target = target
    this.#cleanups.push(() => target.dispose())
    return this.#connect({ 'bootstrap.servers': target.bootstrap })
  }

  async #continueOn(ottla: Client, before: Applications): Promise<void> {
    const after = await this.#startApplications('after', { 'bootstrap.servers': this.#target.bootstrap })
    await after.produceMore()
    await after.stop('producers')
    const sent = [...before.sent, ...after.sent]
    const orderCount = sent.filter((value) => value.startsWith('order')).length
    await after.until('the consumer catches up', () => before.read.length + after.read.length >= sent.length)
    await after.until('Streams catches up', async () => (await sumTotals(ottla)) >= orderCount)
    await after.stop('consumers')
    this.#compare(
      `the consumer reads each of ${sent.length} acknowledged records once`,
      [...before.read, ...after.read].sort(),
      sent.sort(),
    )
    this.#compare('Streams counts each order once', [await sumTotals(ottla)], [orderCount])
  }

  /** The nodes are killed, so that Kafka also recovers the logs. */
  async #returnToKafka(ottla: Client): Promise<void> {
    const records = await readAll(ottla)
    await ottla.close()
    await Promise.all(this.#target.all.map((node) => node.kill()))
    const kafka = await this.#launchTarget((node) => kafkaNode(VERSIONS[0]!, node))
    this.#compare("Apache Kafka opens Ottla's log directories", await readAll(kafka), records)
    await kafka.close()
    await Promise.all(this.#target.all.map((node) => node.kill()))
  }

  async #connect(settings: Readonly<Record<string, string>>): Promise<Client> {
    const client = await connect({ ...settings, logger: false, retryTimeoutMs: 120_000, waitForBrokerMs: 60_000 })
    this.#cleanups.push(() => client.close())
    await until('three brokers serve', async () => (await client.admin.cluster.describe()).brokers.length === 3)
    return client
  }

  async #startApplications(name: string, settings: Readonly<Record<string, string>>): Promise<Applications> {
    const applications = await Applications.start(this.#folder, name, settings)
    this.#cleanups.push(() => applications.dispose())
    return applications
  }

  /** Returns the guide's first code block with these words, with this run's addresses, paths and password. */
  #readBlock(words: string): string {
    const blocks = parseCodeBlocks(PAGE, readFileSync(join(workspaceFolder(), PAGE), 'utf8'))
    const block = blocks.find(({ code }) => code.includes(words))
    if (block === undefined) throw new Error(`${PAGE} has no code block with '${words}'`)
    return block.code
      .replaceAll('kafka-1:9093', this.#source.bootstrap)
      .replaceAll('ottla-1:9092', () => this.#target.bootstrap)
      .replaceAll('/etc/ottla/links', this.#folder)
      .replace('SASL_SSL', this.#source.protocol)
      .replace('PASSWORD', PASSWORD)
  }

  async #runBlock(words: string): Promise<void> {
    const script = `ottla() { "$NODE" "$PROGRAM" "$@"; }\n${this.#readBlock(words)}`
    const env = { ...process.env, NODE: process.execPath, PROGRAM: ottlaFile() }
    const { code, stdout, stderr } = await runProgram('sh', ['-ec', script], {
      env,
      cwd: this.#folder,
      timeoutMs: 180_000,
    })
    this.#printed += stdout + stderr
    if (code !== 0) throw new Error(`${words} failed: ${stderr.slice(-1_500)}`)
    this.#note(words, [])
  }

  #findPassword(): string[] {
    const root = join(this.#folder, 'nodes')
    const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /\.(log|checkpoint)$/.test(name),
    )
    const leaks = files.filter((name) => readFileSync(join(root, name)).includes(PASSWORD))
    return (this.#printed + this.#target.output).includes(PASSWORD) ? ['the output', ...leaks] : leaks
  }

  #compare(step: string, found: readonly unknown[], expected: readonly unknown[]): void {
    const index = expected.findIndex((each, at) => !isDeepStrictEqual(each, found[at]))
    this.#note(step, [
      ...(found.length === expected.length && found.length > 0
        ? []
        : [`${found.length} instead of ${expected.length}`]),
      ...(index < 0 ? [] : [`${JSON.stringify(found[index])} instead of ${JSON.stringify(expected[index])}`]),
    ])
  }
}

async function readTopic(client: Client, topic: string) {
  const records = []
  for (const partition of PARTITIONS) {
    for await (const record of client.read({
      topic,
      partition,
      from: 'earliest',
      until: 'end',
      isolation: 'read-committed',
    })) {
      const { offset, timestampMs, key, value, headers } = record
      const [keyText, valueText] = [key, value].map((bytes) => bytes && Buffer.from(bytes).toString())
      records.push({
        topic,
        partition,
        offset,
        timestampMs,
        key: keyText,
        value: valueText,
        headers: JSON.stringify(headers),
      })
    }
  }
  return records
}

async function readAll(client: Client): Promise<unknown[]> {
  return (await Promise.all([...TOPICS, 'totals-counts-changelog'].map((topic) => readTopic(client, topic)))).flat()
}

async function sumTotals(client: Client): Promise<number> {
  const latest = new Map((await readTopic(client, 'totals')).map(({ key, value }) => [key, Number(value)]))
  return [...latest.values()].reduce((sum, count) => sum + count, 0)
}
