/** `PREVIEW` tells `ottla plan` what each statement of a script uses and would change. It runs none of them. */

import { messageOf, nextTurn } from '@ottla/platform'
import type { SchemaText } from '@ottla/serdes'
import type { Catalog } from '../../catalog/catalog.ts'
import { isShadow, REBUILD_VERSION } from '../../catalog/command.ts'
import { findTrustedSources } from '../../catalog/key-placement.ts'
import { formatColumns } from '../../catalog/source.ts'
import { ClusterSandbox } from '../../engine/cluster.ts'
import { type CommandStatement, isCommandStatement, planColumns } from '../../engine/prepare.ts'
import { SqlError } from '../../errors.ts'
import { FORMATS } from '../../formats/formats.ts'
import { findLatest } from '../../formats/registry-schemas.ts'
import type { PlanContext } from '../../plan/context.ts'
import { Properties, SINK_PROPERTIES, SOURCE_PROPERTIES } from '../../plan/properties.ts'
import { readDeclaredFormat, readTopic } from '../../plan/source-definition.ts'
import { tokenize } from '../../syntax/lexer.ts'
import { showTodaysForm } from '../../syntax/older-forms.ts'
import { splitStatements } from '../../syntax/split.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { KafkaCluster } from '../cluster/kafka-cluster.ts'
import { SinkConnector } from '../connectors/sink-connector.ts'
import { inputTopicsOf } from '../queries/query-application.ts'
import { adviseRebuild } from '../queries/query-gaps.ts'
import { listNewWriters, startsAtEnd } from '../rebuild/new-writers.ts'
import { ServiceError } from '../service-error.ts'
import { CommandExecutor, type ExecutorParts } from './command-executor.ts'
import type { Entity } from './entity.ts'
import { Session } from './session.ts'
import { hideSuggestion, listUsedNames, requireVisible } from './visibility.ts'

interface Script {
  /** Each text is one statement after its own SET statements. One that has run is tried only if it can be replaced. */
  readonly statements: readonly { readonly text: string; readonly hasRun?: boolean }[]
  /** The topics and schemas that will exist when the script runs. */
  readonly topics: readonly { readonly name: string; readonly partitions?: number }[]
  readonly schemas: readonly (SchemaText & { readonly subject: string })[]
}

interface Preview {
  /** The streams and tables that it reads or inserts into. */
  sources: string[]
  topic?: string | undefined
  /** The subjects from which it takes its columns. */
  subjects: string[]
  /** Whether its topic or one of these subjects does not exist yet. */
  lacksInput?: boolean
  columns?: { readonly from: string; readonly to: string }
  /** Set if the table needs REBUILD TABLE. `loss` says why its sources lack records. */
  rebuild?: { readonly loss?: string | undefined }
  /** Set if its topic has inherited its partition count from a topic that will grow. */
  partitions?: { readonly from: number; readonly to: number }
  /** How the sink connector of an existing table compares with the statement, whose password may have changed. */
  connector?: 'missing' | 'different' | 'equal'
  warnings: string[]
  problem?: string
  /** Whether the problem is a permission for its own topic, which no planned input changes. */
  isDenied?: boolean
}

type Rehearsed = Awaited<ReturnType<CommandExecutor['rehearse']>>

export async function previewScript(json: string, parts: ExecutorParts, caller: SqlCaller): Promise<Entity> {
  const script = parseScript(json, parts.context.settings.get('ksql.server.request.max.statements'))
  const previewer = new Previewer(parts, caller)
  await previewer.assume(script)
  const previews: Preview[] = []
  for (const statement of script.statements) {
    previews.push(await previewer.preview(statement))
    await nextTurn(parts.context.client.clock)
  }
  return { '@type': 'preview', previews }
}

function parseScript(json: string, countMax: number): Script {
  let script: Script
  try {
    script = JSON.parse(json)
    const texts = [
      ...script.statements.map(({ text }) => text),
      ...script.topics.map(({ name }) => name),
      ...script.schemas.flatMap(({ subject, schema, references = [] }) => [
        subject,
        schema,
        ...references.map((one) => one.subject),
      ]),
    ]
    if (texts.some((text) => typeof text !== 'string')) throw new TypeError('a name or a text is not a string')
  } catch (cause) {
    throw new SqlError('invalid-literal', `PREVIEW needs lists of statements, topics and schemas: ${messageOf(cause)}.`)
  }
  if (script.statements.length <= countMax) return script
  throw new SqlError('limit-exceeded', `The script has more than ksql.server.request.max.statements (${countMax}).`)
}

class Previewer {
  readonly #parts: ExecutorParts
  readonly #caller: SqlCaller
  readonly #cluster: ClusterSandbox
  /** The topics that are new or will grow, with their partition counts. */
  readonly #planned = new Map<string, number>()
  #catalog: Catalog
  #sequence: number

  constructor(parts: ExecutorParts, caller: SqlCaller) {
    this.#parts = parts
    this.#caller = caller
    this.#cluster = new ClusterSandbox(new KafkaCluster(parts.context, caller))
    this.#catalog = parts.commands.state.catalog
    this.#sequence = parts.commands.state.lastOffset
  }

  async assume({ topics, schemas }: Script): Promise<void> {
    for (const { name, partitions } of topics) this.#planned.set(name, Number(partitions) || 1)
    for (const [name, partitions] of this.#planned)
      await this.#cluster.createTopic({ name, partitions, replicas: undefined, configs: {} })
    for (const { subject, ...text } of schemas) {
      // The server reads the references with its own login, and the columns would show their fields.
      for (const reference of text.references ?? [])
        if (!(await this.#parts.context.permissions.allowsSubject(this.#caller, reference.subject)))
          throw new ServiceError('deniedByKafka', `This user may not read the subject ${reference.subject}.`)
      this.#cluster.plannedSchemas.set(subject, text)
    }
  }

  async preview({ text, hasRun }: Script['statements'][number]): Promise<Preview> {
    const { context } = this.#parts
    const [caller, catalog, cluster] = [this.#caller, this.#catalog, this.#cluster]
    const session = new Session(context.settings, caller, {})
    const executor = new CommandExecutor(this.#parts)
    const preview: Preview = { sources: [], subjects: [], warnings: [] }
    for (const source of splitStatements(text)) {
      try {
        const statement = session.parse(source, catalog)
        if (session.apply(statement) || !isCommandStatement(statement)) continue
        await requireVisible(statement, catalog, context, caller)
        if (context.hasLogins) await executor.authorizeSchemas(statement, caller)
        const name = 'name' in statement ? statement.name : ''
        const old = catalog.sources.get(name)
        const planContext = session.toPlanContext(context, catalog)
        preview.sources = [...listUsedNames(statement), ...('reads' in statement ? statement.reads : [])].filter(
          (one) => one !== name,
        )
        preview.topic = old?.topic
        if (statement.kind === 'createAs' && old === undefined) await this.#checkOutput(statement, planContext, preview)
        if (statement.kind === 'createSource') Object.assign(preview, await this.#findInput(statement, planContext))
        if (old !== undefined && (statement.kind === 'createSource' || statement.kind === 'createAs')) {
          const [from, to] = [old.columns, await planColumns(statement, source.text, planContext, cluster)].map(
            formatColumns,
          )
          if (from !== to) preview.columns = { from: from!, to: to! }
        }
        if (hasRun && old?.connector && statement.kind === 'flinkTable' && statement.select === undefined) {
          const { sink } = await executor.rehearse(statement, source.text, { session, catalog, cluster, sequence: 0 })
          if (sink) preview.connector = await new SinkConnector(context, caller, old.topic).compare(sink)
        }
        if (hasRun && preview.columns === undefined && statement.kind !== 'createSource') {
          const other = catalog.rebuilderOf(name)
          if (other && isShadow(other) && other.statement !== old?.statement)
            preview.warnings.push(`${other.id} will give it another query; to cancel that, run TERMINATE ${other.id}`)
          await this.#checkGrowth(statement, catalog, preview)
          break
        }
        const planning = { session, catalog, cluster, sequence: ++this.#sequence }
        const rehearse = (one: CommandStatement) => executor.rehearse(one, source.text, planning)
        const after =
          statement.kind === 'createAs' && old?.type === 'TABLE' && statement.type === 'TABLE'
            ? await this.#changeTable(statement, source.text, rehearse, preview, !hasRun)
            : await rehearse(statement)
        this.#catalog = after.catalog
        preview.topic = after.catalog.sources.get(name)?.topic
        preview.warnings = after.message.split('. Warning: ').slice(1)
        await this.#checkGrowth(statement, catalog, preview)
      } catch (error) {
        preview.problem = messageOf(showTodaysForm(hideSuggestion(error, context), source))
      }
      break
    }
    return preview
  }

  /** This comes before planning, which fails while a source still waits for its topic or schema. */
  async #checkOutput(
    { name, properties, position }: StatementOf<'createAs'>,
    { settings }: PlanContext,
    preview: Preview,
  ): Promise<void> {
    const given = new Properties(properties, SINK_PROPERTIES, position)
    const topic = readTopic(given, (settings['ksql.output.topic.name.prefix'] ?? '') + name)
    if (this.#planned.has(topic)) return
    try {
      await this.#parts.context.permissions.requireOutput(this.#caller, topic)
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind !== 'deniedByKafka') throw error
      preview.isDenied = true
      const hint = given.has('KAFKA_TOPIC') ? '' : " Name another one with WITH (KAFKA_TOPIC='...')."
      throw new ServiceError(error.kind, error.message + hint, { cause: error })
    }
  }

  /** Adds the effects of added partitions on the existing query of a statement. */
  async #checkGrowth(statement: CommandStatement, before: Catalog, preview: Preview): Promise<void> {
    if (statement.kind !== 'createAs' && statement.kind !== 'createSource') return
    const query = before.creatorOf(statement.name)
    if (query === undefined) return
    const grown = [...findTrustedSources(query.plan.step).keys()].find((topic) => this.#planned.has(topic))
    if (grown !== undefined && preview.rebuild === undefined)
      preview.warnings.push(
        `Its state depends on the partitions of ${grown}, so its query can fail when they are added. ${adviseRebuild(query)}`,
      )
    const to = this.#planned.get(inputTopicsOf(query)[0]!)
    if (to === undefined || statement.properties.some(({ name }) => name === 'PARTITIONS')) return
    const from = (await this.#cluster.describeTopic(query.plan.target.topic))?.partitions
    if (from !== undefined && from !== to) preview.partitions = { from, to }
  }

  /** Chooses between replacing a table's query and rebuilding the table, and returns the outcome. */
  async #changeTable(
    definition: StatementOf<'createAs'>,
    text: string,
    rehearse: (statement: CommandStatement) => Promise<Rehearsed>,
    preview: Preview,
    isEdited: boolean,
  ): Promise<Rehearsed> {
    const { name, position } = definition
    const [replaced] = await Promise.allSettled([rehearse(definition)])
    // A replacement keeps the existing rows as the earlier query has computed them. Other tables can provide them again.
    const canFill =
      (preview.columns || isEdited) && preview.sources.every((one) => this.#catalog.sources.get(one)?.type === 'TABLE')
    if (replaced.status === 'fulfilled' && !canFill) return replaced.value
    const definitionOffset = tokenize(text, position).find(({ value }) => value === 'TABLE')!.startOffset
    const [rebuilt] = await Promise.allSettled([
      rehearse({ kind: 'rebuildTable', name, isPartial: true, definition, definitionOffset, position }),
    ])
    const loss = rebuilt.status === 'fulfilled' ? rebuilt.value.message.split('. Warning: ')[1] : undefined
    if (replaced.status === 'fulfilled' && (loss !== undefined || rebuilt.status === 'rejected')) return replaced.value
    if (rebuilt.status === 'rejected') throw rebuilt.reason
    const { catalog } = rebuilt.value
    const { context, commands } = this.#parts
    const empty = listNewWriters(catalog, catalog.rebuilderOf(name)!, catalog.creatorOf(name)!.id).find(
      (writer) => !commands.state.catalog.sources.has(writer.sink) && startsAtEnd(context, writer),
    )
    // This is not left to the flag for data loss, which a rename needs anyway to delete the old name.
    if (empty !== undefined)
      throw new SqlError(
        'invalid-replace',
        `It would lose its rows, because the new ${empty.sink} gets only new records.`,
        {
          hint: `Add SET 'auto.offset.reset'='earliest'; before the statement of ${empty.sink}.`,
        },
      )
    preview.rebuild = { loss }
    const change = { kind: 'advanceRebuild', id: catalog.rebuilderOf(name)!.id, rebuild: undefined } as const
    return { catalog: catalog.apply({ version: REBUILD_VERSION, statement: text, change }), message: '' }
  }

  async #findInput(statement: StatementOf<'createSource'>, context: PlanContext): Promise<Partial<Preview>> {
    const { registry, plannedSchemas } = this.#cluster
    const properties = new Properties(statement.properties, SOURCE_PROPERTIES, statement.position)
    const topic = readTopic(properties)
    const subjects = (['key', 'value'] as const).flatMap((part) => {
      const [{ name, schemaId }, isInferred] = readDeclaredFormat(part, statement, properties, context)
      return isInferred && FORMATS[name].usesRegistry && schemaId === undefined ? `${topic}-${part}` : []
    })
    let lacksInput = (await this.#cluster.describeTopic(topic)) === undefined
    // A stream can do without a key.
    for (const subject of subjects.filter((one) => statement.type === 'TABLE' || one.endsWith('-value')))
      lacksInput ||= registry !== undefined && !plannedSchemas.has(subject) && !(await findLatest(registry, subject))
    return { topic, subjects, lacksInput }
  }
}
