import type { ResultOf } from '@ottla/console/api'
import { go, param, topicHref } from '../address.ts'
import { Trend } from '../parts/chart.tsx'
import { atLeast, exact, rate, size } from '../parts/figures.ts'
import { Action, Area, Field, numberOf, pairsOf, type Values } from '../parts/form.tsx'
import { Heading, Name } from '../parts/layout.tsx'
import { type Column, List, listParams, Toggle } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'

export const topicColumns: readonly Column<ResultOf<'topics'>['rows'][number]>[] = [
  {
    title: 'Topic',
    sort: 'name',
    look: 'grow',
    cell: ({ name, unhealthy }) => (
      <>
        <Name of={name} to={topicHref(name)} /> {unhealthy > 0 && <span class="tag warn">{unhealthy} out of sync</span>}
      </>
    ),
  },
  { title: '', look: 'wide', cell: ({ trend }) => <Trend of={trend} /> },
  { title: 'In', sort: 'rate', look: 'number', cell: (row) => rate(row.rate) },
  {
    title: 'Messages',
    sort: 'records',
    look: 'number wide',
    cell: (row) => atLeast(row.records, row.areRecordsPartial),
  },
  { title: 'Size', sort: 'bytes', look: 'number', cell: (row) => atLeast(row.bytes, row.areBytesPartial, size) },
  { title: 'Partitions', sort: 'partitions', look: 'number wide', cell: ({ partitions }) => exact(partitions) },
  { title: 'Replicas', sort: 'replicas', look: 'number wide', cell: ({ replicas }) => exact(replicas) },
  { title: 'Groups', sort: 'groups', look: 'number wide', cell: ({ groups }) => exact(groups) },
  { title: 'Largest lag', sort: 'lag', look: 'number wide', cell: (row) => atLeast(row.lag, row.isLagPartial) },
]

/** The columns of a list that has tiered topics. */
const tieredColumns: typeof topicColumns = topicColumns.flatMap((column) =>
  column.sort !== 'bytes'
    ? [column]
    : [
        { ...column, title: 'Local' },
        { title: 'Remote', sort: 'remoteBytes', look: 'number', cell: ({ remoteBytes }) => size(remoteBytes) },
        { title: 'Copy lag', look: 'number wide', cell: ({ tiering }) => size(tiering?.copyLagBytes) },
        {
          title: 'Store errors',
          look: 'number wide',
          cell: ({ tiering }) => exact(tiering && tiering.copyErrors + tiering.fetchErrors + tiering.deleteErrors),
        },
      ],
)

async function create({ name = '', partitions, replicas, settings }: Values): Promise<string> {
  const sizes = { partitions: numberOf(partitions), replicas: numberOf(replicas) }
  await change('create-topic', { name: name.trim(), ...sizes, settings: Object.fromEntries(pairsOf(settings)) })
  go(topicHref(name.trim()))
  return `Created ${name}`
}

export function Topics() {
  const reading = useRead('topics', { ...listParams(), internal: param('internal') })
  const unmatched = reading.data?.total === 0 ? param('q').trim() : ''
  // A user whose ACL covers only a prefix without any topics gets the button by searching for the new name.
  const isAllowed =
    can('create', 'cluster') ||
    can('create', 'any-topic') ||
    (unmatched !== '' && can('create', 'new-topic', unmatched))
  return (
    <>
      <Heading title="Topics" note={reading.data && exact(reading.data.total)}>
        <Action label="Create topic" look="primary" isAllowed={isAllowed} onSubmit={create}>
          <Field label="Name" name="name" defaultValue={unmatched} required />
          <div class="row">
            <Field label="Partitions" name="partitions" type="number" min={1} placeholder="default" />
            <Field label="Replicas" name="replicas" type="number" min={1} placeholder="default" />
          </div>
          <Area label="Settings" name="settings" placeholder={'retention.ms=7d\nretention.bytes=10GB'} />
        </Action>
      </Heading>
      <List
        reading={reading}
        columns={reading.data?.rows.some(({ tiering }) => tiering) ? tieredColumns : topicColumns}
        keyOf={({ name }) => name}
        bulk={{
          noun: 'topic',
          nameOf: ({ name }) => name,
          isAllowed: can('delete', 'any-topic'),
          actions: [
            {
              label: 'Delete all messages',
              warning: 'The topics and their settings stay.',
              apply: ({ name }) => change('empty-topic', { name }),
            },
            {
              label: 'Delete topics',
              warning: 'All their messages are deleted.',
              apply: ({ name }) => change('delete-topic', { name }),
            },
          ],
        }}
        search="Search topics"
        empty="There are no topics yet."
      >
        <Toggle name="internal" label="Internal topics" />
      </List>
    </>
  )
}
