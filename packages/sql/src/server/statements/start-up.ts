import { isRetriableError } from '@ottla/client'
import { DEFAULTS_SETTING } from '../../catalog/command.ts'
import { isCommandStatement } from '../../engine/prepare.ts'
import { SqlError } from '../../errors.ts'
import { showTodaysForm } from '../../syntax/older-forms.ts'
import { splitStatements } from '../../syntax/split.ts'
import { quoteName } from '../../types/sql-type.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { LOG_COLUMNS } from '../queries/processing-logs.ts'
import { StatementError } from '../service-error.ts'
import { CommandExecutor } from './command-executor.ts'
import { SavedQueries } from './saved-queries.ts'
import { Session } from './session.ts'
import type { StatementParts } from './statement-runner.ts'

/** Creates the stream over the processing log in a new service. If a user drops it later, it stays dropped. */
export async function createLogStream(parts: StatementParts, caller: SqlCaller): Promise<void> {
  const { settings, logs } = parts.context
  const { lastOffset, problem, catalog } = parts.commands.state
  if (!settings.get('ksql.logging.processing.stream.auto.create') || lastOffset >= 0 || problem !== undefined) return
  if (logs.topic === undefined) {
    throw new SqlError('invalid-property', 'ksql.logging.processing.stream.auto.create needs a topic.', {
      hint: 'Set ksql.logging.processing.topic.auto.create=true.',
    })
  }
  const name = quoteName(settings.get('ksql.logging.processing.stream.name').toUpperCase())
  const text = `CREATE STREAM IF NOT EXISTS ${name} (${LOG_COLUMNS}) WITH (KAFKA_TOPIC='${logs.topic}', VALUE_FORMAT='JSON', KEY_FORMAT='KAFKA');`
  const session = new Session(settings, caller, {})
  const statement = session.parse({ text, position: { line: 1, column: 1 } }, catalog)
  if (isCommandStatement(statement)) await new CommandExecutor(parts).execute(statement, text, session)
}

/** Runs the file of a headless server. */
export async function runHeadless(parts: StatementParts, text: string, caller: SqlCaller): Promise<void> {
  const { context, commands } = parts
  // The file is planned at every start, and must keep its meaning and its state through an upgrade.
  if (context.settings.isGiven(DEFAULTS_SETTING)) {
    throw new SqlError(
      'invalid-property',
      `On a headless server, ${DEFAULTS_SETTING} would change the queries that already run.`,
      {
        hint: `Put SET 'defaults'='${context.settings.get(DEFAULTS_SETTING)}'; into the file, before its new statements.`,
      },
    )
  }
  const wrappers = 'ksql.protobuf.wrappers.as.structs'
  const settings = context.settings.withStored(context.settings.isGiven(wrappers) ? {} : { [wrappers]: 'true' })
  const session = new Session(settings, caller, {})
  session.tolerate = ({ message }) => context.logger.warn({ problem: message }, 'a query can have wrong results')
  const withoutSaved = (error: unknown) => {
    if (isRetriableError(error)) throw error
    context.logger.warn(
      { error },
      'the plans cannot be kept, so a change of a query or a schema can cause wrong results',
    )
    return undefined
  }
  session.saved = await SavedQueries.load(context).catch(withoutSaved)
  const executor = new CommandExecutor(parts)
  let insertCount = 0
  for (const source of splitStatements(text)) {
    try {
      const statement = session.parse(source, commands.state.catalog)
      if (session.apply(statement)) continue
      if (
        !isCommandStatement(statement) ||
        !['createSource', 'createAs', 'insertInto', 'createType', 'flinkTable', 'flinkInsert', 'createView'].includes(
          statement.kind,
        )
      ) {
        throw new SqlError(
          'unsupported',
          'A headless server runs only SET, UNSET, DEFINE, CREATE and INSERT INTO ... SELECT.',
          { position: statement.position },
        )
      }
      // A query's id names its offsets and state, so it must not change when other statements are added to the file.
      const isInsert = statement.kind === 'insertInto' || ('select' in statement && statement.select !== undefined)
      await executor.execute(statement, source.text, session, isInsert ? insertCount++ : 0)
    } catch (error) {
      throw new StatementError(
        error instanceof SqlError ? showTodaysForm(error.at(source.position), source) : error,
        source.text,
      )
    }
  }
  if (session.ignored.size > 0)
    context.logger.warn({ settings: [...session.ignored] }, 'some settings of the queries file have no effect')
  if (commands.state.catalog.queries.size === 0)
    throw new SqlError('unsupported', 'The queries file has no persistent query, so the server would do nothing.')
  await session.saved?.update(commands.state).catch(withoutSaved)
}
