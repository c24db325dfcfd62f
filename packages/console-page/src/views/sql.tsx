import type { ResultOf } from '@ottla/console/api'
import { groupHref, href, param, topicHref } from '../address.ts'
import { Code } from '../parts/code.tsx'
import { dateTime, exact } from '../parts/figures.ts'
import { Heading, Loaded, Name, Section, Stats, Status, Tabs } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { useRead } from '../server.ts'
import { Editor } from '../sql/editor.tsx'
import { state } from '../state.ts'

type Source = ResultOf<'sql-sources'>[number]
type Query = ResultOf<'sql-queries'>[number]

const selectAll = (name: string) => `SELECT * FROM \`${name.replaceAll('`', '``')}\` EMIT CHANGES;`

const sourceColumns: readonly Column<Source>[] = [
  { title: 'Name', cell: ({ name }) => <Name of={name} to={href('/sql', { text: selectAll(name) })} /> },
  { title: 'Type', cell: ({ type }) => (type === 'TABLE' ? 'Table' : 'Stream') },
  { title: 'Topic', look: 'wide', cell: ({ topic }) => <Name of={topic} to={topicHref(topic)} /> },
  { title: 'Format', look: 'wide faint', cell: ({ valueFormat }) => valueFormat },
  {
    title: 'Columns',
    look: 'grow code wrap',
    cell: ({ columns }) =>
      columns.map(({ name, type, role }) => (
        <div key={name}>
          <Name of={name} /> <span class="faint">{type}</span> {role && <span class="tag">{role}</span>}
        </div>
      )),
  },
]

const queryColumns: readonly Column<Query>[] = [
  { title: 'Query', cell: ({ id }) => <Name of={id} to={href('/sql-query', { id })} /> },
  { title: 'Type', look: 'wide', cell: ({ isPush }) => (isPush ? 'Push' : 'Persistent') },
  { title: 'State', cell: (query) => <Status of={query.state} /> },
  { title: 'Lag', look: 'number', cell: ({ lag }) => exact(lag) },
  { title: 'Errors', look: 'number', cell: ({ errors }) => exact(errors.length) },
  { title: 'Statement', look: 'grow code faint', cell: ({ statement }) => <Name of={statement} /> },
]

const serverColumns: readonly Column<Query['servers'][number]>[] = [
  { title: 'Server', look: 'grow', cell: ({ address }) => address },
  { title: 'State', cell: (server) => <Status of={server.state} /> },
]

const errorColumns: readonly Column<Query['errors'][number]>[] = [
  { title: 'Time', cell: ({ atMs }) => dateTime(atMs) },
  { title: 'Error', look: 'grow code wrap', cell: ({ message }) => <bdi>{message}</bdi> },
]

export function Sql() {
  const tab = param('tab')
  return (
    <>
      <Heading title="SQL" />
      {state.session?.hasSql ? (
        <>
          <Tabs of={{ '': 'Editor', sources: 'Streams and tables', queries: 'Queries' }} />
          {tab === 'sources' ? <Sources /> : tab === 'queries' ? <Queries /> : <Editor />}
        </>
      ) : (
        <p class="empty">
          No SQL server is connected. Start the broker with <code>--with sql</code>, or the console with{' '}
          <code>--sql URL</code>.
        </p>
      )}
    </>
  )
}

function Sources() {
  return (
    <Loaded reading={useRead('sql-sources')}>
      {(rows) => <Table rows={rows} columns={sourceColumns} empty="There are no streams or tables yet." />}
    </Loaded>
  )
}

function Queries() {
  return (
    <Loaded reading={useRead('sql-queries')}>
      {(rows) => <Table rows={rows} columns={queryColumns} empty="No query is running." />}
    </Loaded>
  )
}

export function SqlQuery() {
  const id = param('id')
  const reading = useRead('sql-queries')
  const query = reading.data?.find((one) => one.id === id)
  return (
    <>
      <Heading title={id} under={['Queries', '/sql?tab=queries']} note={query && <Status of={query.state} />}>
        {query?.group && <a href={groupHref(query.group)}>Lag by partition</a>}
      </Heading>
      <Loaded reading={reading}>
        {() => (query ? <QueryDetails {...query} /> : <p class="empty">There is no such query.</p>)}
      </Loaded>
    </>
  )
}

function QueryDetails({ lag, errors, servers, statement, plan, watermark, lateRecords, restoring }: Query) {
  const { timestamp = null, heldBy } = watermark ?? {}
  const note = heldBy ? `waits for ${heldBy.topic}-${heldBy.partition}` : ''
  const times = [
    ['Watermark', timestamp === null ? 'Unknown' : dateTime(timestamp), note],
    ['Late records', exact(lateRecords)],
  ] as const
  return (
    <>
      <Stats
        of={[
          restoring ? ['Restoring', exact(restoring.remainingRecords), 'records left'] : ['Lag', exact(lag), 'records'],
          ['Errors', exact(errors.length)],
          ['Servers', exact(servers.length)],
          ...(watermark ? times : []),
        ]}
      />
      {errors.length > 0 && (
        <Section title="Errors">
          <Table rows={errors} columns={errorColumns} empty="" />
        </Section>
      )}
      <Section title="Statement">
        <Code text={statement} />
      </Section>
      <Section title="Plan">
        <Code text={plan} />
      </Section>
      <Section title="Servers">
        <Table rows={servers} columns={serverColumns} empty="No server runs it yet." />
      </Section>
    </>
  )
}
