import type { ResultOf } from '@ottla/console/api'
import { param, topicHref } from '../address.ts'
import { dateTime, duration, exact } from '../parts/figures.ts'
import { Action } from '../parts/form.tsx'
import { Heading, Loaded, Name, Problem, Section, Status } from '../parts/layout.tsx'
import { type Column, List, listParams, Table } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'

const columns: readonly Column<ResultOf<'transactions'>['rows'][number]>[] = [
  {
    title: 'Transactional id',
    sort: 'transactionalId',
    look: 'grow',
    cell: (row) => <Name of={row.transactionalId} />,
  },
  { title: 'State', sort: 'state', cell: ({ state }) => <Status of={state} /> },
  { title: 'Topics', look: 'wide key', cell: ({ topics }) => <Name of={topics.join(', ')} /> },
  {
    title: 'Open for',
    look: 'number',
    cell: ({ startMs }) => (startMs ? duration(Math.max(0, Date.now() - startMs) / 1000) : '–'),
  },
  { title: 'Timeout', look: 'number wide', cell: ({ timeoutMs }) => (timeoutMs ? duration(timeoutMs / 1000) : '–') },
  { title: 'Producer id', look: 'number wide', cell: ({ producerId }) => producerId },
  {
    title: '',
    cell: ({ transactionalId, state }) =>
      state === 'Ongoing' && (
        <Action
          label="Abort"
          isAllowed={can('write', 'any-topic')}
          look="plain"
          title={`Abort the transaction of ${transactionalId}`}
          isDanger
          onSubmit={() => change('fence-producer', { transactionalId })}
        >
          <p>Its producer is fenced, and has to be started again.</p>
        </Action>
      ),
  },
]

const hangingColumns: readonly Column<ResultOf<'hanging'>[number]>[] = [
  {
    title: 'Partition',
    look: 'grow',
    cell: ({ topic, partition, transactionStartOffset: at }) => (
      <Name of={`${topic}-${partition}`} to={topicHref(topic, { partition, from: 'offset', at, control: true })} />
    ),
  },
  { title: 'Producer id', look: 'number', cell: ({ producerId }) => producerId },
  { title: 'From offset', look: 'number', cell: (row) => exact(row.transactionStartOffset) },
  { title: 'Last write', look: 'wide', cell: ({ lastTimestampMs }) => dateTime(lastTimestampMs) },
  {
    title: '',
    cell: ({ topic, partition, producerId }) => (
      <Action
        label="Abort"
        isAllowed={can('cluster-action', 'cluster') || can('alter', 'cluster')}
        look="plain"
        title={`Abort the transaction in ${topic}-${partition}`}
        isDanger
        onSubmit={() => change('abort-hanging-transaction', { topic, partition, producerId })}
      >
        <p>Its messages count as aborted, and consumers of committed data go on.</p>
      </Action>
    ),
  },
]

export function Transactions() {
  const transactions = useRead('transactions', listParams())
  return (
    <>
      <Heading title="Transactions" />
      <Section title="Hanging">
        <Loaded reading={useRead('hanging', { minutes: param('minutes') })}>
          {(rows) => (
            <Table
              rows={rows}
              columns={hangingColumns}
              keyOf={(row) => `${row.topic}/${row.partition}/${row.producerId}`}
              empty="No partition is held back by a transaction that its coordinator has forgotten."
            />
          )}
        </Loaded>
      </Section>
      <Section title="Transactional producers">
        <Problem text={transactions.data?.gaps.join(' ') || undefined} isMild />
        <List
          reading={transactions}
          columns={columns}
          keyOf={(row) => row.transactionalId}
          search="Search transactions"
          empty="There are no transactional producers."
        />
      </Section>
    </>
  )
}
