import type { ResultOf } from '@ottla/console/api'
import { dateTime } from '../parts/figures.ts'
import { Action } from '../parts/form.tsx'
import { Name, Problem, Section } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { change, useRead } from '../server.ts'

const OWNERS = { connect: 'Connector', tables: 'Table', sql: 'Query', links: 'Link' }

const columns: readonly Column<ResultOf<'open-gaps'>['rows'][number]>[] = [
  { title: 'Of', look: 'key', cell: ({ service, owner }) => <Name of={`${OWNERS[service]} ${owner}`} /> },
  { title: 'Code', look: 'wide', cell: ({ code, isCertain }) => (isCertain ? code : `${code} (possible)`) },
  { title: 'Cause and remedy', look: 'grow', cell: ({ message }) => <p class="gap-message">{message}.</p> },
  { title: 'Since', look: 'wide', cell: ({ firstMs }) => (firstMs > 0 ? dateTime(firstMs) : '–') },
  {
    title: '',
    cell: ({ service, owner, id, code }) =>
      code !== 'LINK_BROKEN' && (
        <Action
          label="Acknowledge"
          isAllowed
          look="plain"
          title={`Acknowledge ${code} of ${owner}`}
          onSubmit={() => change('acknowledge-gap', { service, owner, id })}
        >
          <p>This repairs nothing. The gap is no longer listed, and whatever has stopped at it goes on.</p>
        </Action>
      ),
  },
]

/** The open gaps of all services. It shows nothing while there are none. */
export function OpenGaps() {
  const { data, error } = useRead('open-gaps')
  return (
    <>
      <Problem text={error ?? (data?.problems.join(' ') || undefined)} isMild />
      {data !== undefined && data.rows.length > 0 && (
        <Section title="Gaps">
          <Table
            rows={data.rows}
            columns={columns}
            keyOf={({ service, owner, id }) => `${service}/${owner}/${id}`}
            empty=""
          />
        </Section>
      )}
    </>
  )
}
