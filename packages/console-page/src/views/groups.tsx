import type { ResultOf } from '@ottla/console/api'
import { groupHref } from '../address.ts'
import { Trend } from '../parts/chart.tsx'
import { atLeast, duration, rate } from '../parts/figures.ts'
import { Heading, Name, Status } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { change, useRead } from '../server.ts'
import { state } from '../state.ts'

const LATE_SECONDS = 60
/**
 * A consumer lag of up to this many seconds of traffic is normal: it results from the interval between offset commits.
 */
const NORMAL_SECONDS = 10

export function behind({ lagSeconds, isAgePartial }: { lagSeconds: number | undefined; isAgePartial: boolean }) {
  const text = atLeast(lagSeconds, isAgePartial, duration)
  return (lagSeconds ?? 0) < LATE_SECONDS ? text : <b class="amber">{text}</b>
}

/** A group without offsets and members has no lag at all, which is not a lag of 0. */
export function isReading(group: { hasOffsets: boolean; isLagPartial: boolean }): boolean {
  return group.hasOffsets || group.isLagPartial
}

export const PARTIAL_LAG = 'Some of the lag is unknown, so the charts show only a lower bound.'

export const groupColumns: readonly Column<ResultOf<'groups'>['rows'][number]>[] = [
  { title: 'Group', sort: 'id', look: 'grow', cell: ({ id }) => <Name of={id} to={groupHref(id)} /> },
  { title: 'State', sort: 'state', look: 'wide', cell: ({ state }) => <Status of={state} /> },
  { title: 'Type', sort: 'kind', look: 'wide faint', cell: ({ kind }) => kind },
  {
    title: 'Topics',
    look: 'wide key faint',
    cell: ({ topics, topicCount }) => (
      <Name of={topics.join(', ') + (topicCount > topics.length ? `, … (${topicCount})` : '')} />
    ),
  },
  { title: 'Committed', sort: 'rate', look: 'number wide', cell: (row) => rate(row.rate) },
  {
    title: '',
    look: 'wide',
    cell: (row) => <Trend of={row.trend} tone="amber" least={(row.rate ?? 0) * NORMAL_SECONDS} />,
  },
  {
    title: 'Lag',
    sort: 'lag',
    look: 'number',
    cell: (row) => atLeast(isReading(row) ? row.lag : undefined, row.isLagPartial),
  },
  {
    title: 'Behind',
    sort: 'lagSeconds',
    look: 'number',
    cell: (row) => behind({ ...row, lagSeconds: isReading(row) ? row.lagSeconds : undefined }),
  },
]

export function Groups() {
  return (
    <>
      <Heading title="Groups" />
      <GroupList />
    </>
  )
}

export function GroupList({ topic }: { topic?: string }) {
  const reading = useRead('groups', { ...listParams(), topic })
  const empty = topic === undefined ? 'There are no groups yet.' : 'No group reads this topic.'
  return (
    <List
      reading={reading}
      columns={groupColumns}
      keyOf={({ id }) => id}
      bulk={{
        noun: 'group',
        nameOf: ({ id }) => id,
        isAllowed: !state.session?.isReadOnly,
        actions: [
          {
            label: 'Delete groups',
            warning: 'Their committed offsets are deleted, for all topics.',
            apply: ({ id }) => change('delete-group', { id }),
          },
        ],
      }}
      search="Search groups"
      empty={empty}
    />
  )
}
