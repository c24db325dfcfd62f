import type { SqlEntity, SqlRow } from '@ottla/console/api'
import { Code } from '../parts/code.tsx'
import { counted } from '../parts/figures.ts'
import { Name, Problem, Section } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { notify } from '../state.ts'
import { formatCsv, saveCsv } from './result-file.ts'
import type { Run } from './use-run.ts'

const PUSH_ROWS_MAX = 200

function exportRows({ columns = [], rows, isRunning, ending = 'Failed' }: Run): void {
  saveCsv(
    'query-results.csv',
    formatCsv(
      columns.map(({ name }) => name),
      rows,
    ),
  )
  const cutCount = rows.filter(({ isCut }) => isCut).length
  const notes = [
    `Exported ${counted(rows.length, 'row')}`,
    isRunning ? 'The query is still running' : ending !== 'Done' && ending,
    cutCount > 0 && `Long values are shortened in ${counted(cutCount, 'row')}`,
  ]
  notify(notes.filter(Boolean).join(' · '))
}

export function Results({ run }: { run: Run }) {
  const { columns, entities, isRunning, ending } = run
  const rowCount = run.rows.length
  const rows = run.isPush ? run.rows.slice(-PUSH_ROWS_MAX).reverse() : run.rows
  if (run.error !== undefined && columns === undefined) return null
  const notes = [
    isRunning ? 'Running' : (ending ?? 'Failed'),
    columns && counted(rowCount, 'row'),
    run.isPush && (rows.length < rowCount ? `the newest ${rows.length} are shown` : 'newest first'),
  ]
  const shown = (columns ?? []).map(
    ({ name, type }, index): Column<SqlRow> => ({
      title: name,
      look: /^(INT|BIGINT|DOUBLE|DECIMAL)/.test(type) ? 'code number' : 'code wrap sql-value',
      cell: ({ cells, isTombstone }) => {
        const value = cells[index] ?? null
        return value === null ? <i class="faint">{isTombstone ? 'deleted' : 'null'}</i> : <bdi>{value}</bdi>
      },
    }),
  )
  const aside = (
    <div class="actions">
      <span class="faint">{notes.filter(Boolean).join(' · ')}</span>
      {rowCount > 0 && (
        <button type="button" onClick={() => exportRows(run)}>
          Export CSV
        </button>
      )}
    </div>
  )
  return (
    <Section title="Results" aside={aside}>
      {columns && <Table rows={rows} columns={shown} empty={isRunning ? 'Waiting for rows…' : 'There are no rows.'} />}
      {entities?.map((entity, index) => (
        <Entity key={index} entity={entity} />
      ))}
    </Section>
  )
}

/** Shows the response to a statement as a message, as a table if it is one list, or else as JSON. */
function Entity({ entity }: { entity: SqlEntity }) {
  const { '@type': _type, statementText: _text, warnings, ...fields } = entity
  const message = (fields.commandStatus as { message?: string } | undefined)?.message ?? fields.message
  const plan = (fields.queryDescription as { executionPlan?: string } | undefined)?.executionPlan
  const [list, ...others] = Object.values(fields)
  return (
    <div class="sql-entity">
      <Problem text={warnings?.map((warning) => warning.message).join(' ') || undefined} isMild />
      {typeof message === 'string' ? (
        <p>{message}</p>
      ) : Array.isArray(list) && others.length === 0 ? (
        <Listing rows={list} />
      ) : (
        <Code text={plan || JSON.stringify(fields)} isJson={!plan} />
      )}
    </div>
  )
}

function Listing({ rows }: { rows: readonly Record<string, unknown>[] }) {
  const columns = Object.keys(rows[0] ?? {}).map(
    (title): Column<Record<string, unknown>> => ({
      title,
      look: 'code wrap sql-value',
      cell: ({ [title]: value = null }) => <Name of={typeof value === 'string' ? value : JSON.stringify(value)} />,
    }),
  )
  return <Table rows={rows} columns={columns} empty="The list is empty." />
}
