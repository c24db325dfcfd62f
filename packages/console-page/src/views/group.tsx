import type { ResultOf } from '@ottla/console/api'
import { go, href, param, params, topicHref } from '../address.ts'
import { Charts, RangePicker } from '../parts/chart.tsx'
import { atLeast, duration, exact, rate } from '../parts/figures.ts'
import { Action } from '../parts/form.tsx'
import { Heading, Loaded, Meter, Name, Problem, Stats, Status, Tabs } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { can } from '../permissions.ts'
import { change, useRead } from '../server.ts'
import { behind, isReading, PARTIAL_LAG } from './groups.tsx'
import { ResetOffsets } from './reset-offsets.tsx'
import { Settings } from './settings.tsx'
import { Topology } from './topology.tsx'

type GroupFacts = ResultOf<'group'>

const memberColumns: readonly Column<GroupFacts['members']['rows'][number]>[] = [
  { title: 'Client', sort: 'clientId', look: 'key', cell: ({ clientId }) => <Name of={clientId} /> },
  { title: 'Host', sort: 'host', look: 'wide', cell: ({ host }) => host },
  { title: 'Member id', look: 'wide key faint', cell: ({ memberId }) => <Name of={memberId} /> },
  {
    title: 'Assignment',
    look: 'grow',
    cell: ({ assigned }) => <Name of={assigned.map(({ topic, partition }) => `${topic}-${partition}`).join(', ')} />,
  },
  { title: 'Partitions', sort: 'partitions', look: 'number wide', cell: ({ partitions }) => exact(partitions) },
  { title: 'Lag', sort: 'lag', look: 'number', cell: ({ lag, isLagPartial }) => atLeast(lag, isLagPartial, exact) },
]

function positionColumns({ largestLag }: GroupFacts): Column<GroupFacts['positions']['rows'][number]>[] {
  return [
    { title: 'Topic', sort: 'topic', look: 'grow', cell: ({ topic }) => <Name of={topic} to={topicHref(topic)} /> },
    { title: 'Partition', sort: 'partition', look: 'number', cell: ({ partition }) => partition },
    { title: 'Read by', sort: 'owner', look: 'wide key faint', cell: ({ owner = '–' }) => <Name of={owner} /> },
    {
      title: 'Committed',
      look: 'number',
      cell: ({ topic, partition, offset, lag = 0 }) =>
        offset === undefined ? (
          'none'
        ) : (
          <a
            title="Show the next message of the group"
            href={topicHref(topic, {
              from: 'offset',
              partition,
              at: offset,
              open: lag > 0 && `${partition}:${offset}`,
            })}
          >
            {exact(offset)}
          </a>
        ),
    },
    { title: 'End', look: 'number wide', cell: ({ end }) => exact(end) },
    { title: 'Lag', sort: 'lag', look: 'number', cell: ({ lag }) => (lag === undefined ? 'unknown' : exact(lag)) },
    { title: '', look: 'wide', cell: ({ lag = 0 }) => <Meter value={lag} of={largestLag} tone="amber" /> },
    { title: 'Behind', sort: 'lagSeconds', look: 'number wide', cell: behind },
  ]
}

export function Group() {
  const [id, tab] = [param('id'), param('tab')]
  const reading = useRead('group', { id, tab, ...listParams() })
  const group = reading.data
  const remove = async () => {
    await change('delete-group', { id })
    go(href('/groups'))
  }
  const facts = group && [group.kind, group.assignor, `coordinator ${group.coordinatorId}`].filter(Boolean).join(' · ')
  return (
    <>
      <Heading
        title={id}
        under={['Groups', '/groups']}
        note={
          group && (
            <>
              <Status of={group.state} /> · {facts}
            </>
          )
        }
      >
        <RangePicker />
        {group && <ResetOffsets {...group} />}
        <Action
          label="Delete group"
          isAllowed={can('delete', 'group', id)}
          title={`Delete ${id}`}
          isDanger
          onSubmit={remove}
        >
          <p>Its committed offsets are deleted. This cannot be undone.</p>
        </Action>
      </Heading>
      <Loaded reading={reading}>
        {(group) => (
          <>
            {group.findings.map((finding) => (
              <Problem key={finding} text={finding} isMild />
            ))}
            <Stats
              of={[
                ['Lag', atLeast(isReading(group) ? group.lag : undefined, group.isLagPartial), 'messages'],
                ['Behind', atLeast(isReading(group) ? group.lagSeconds : undefined, group.isAgePartial, duration)],
                ['Written', rate(group.writeRate)],
                ['Committed', rate(group.rate)],
                ['Members', exact(group.memberCount)],
              ]}
            />
            {group.isLagPartial && <p class="faint">{PARTIAL_LAG}</p>}
            <div class="columns">
              <Charts of="group" name={id} />
            </div>
            <Tabs
              of={{
                '': 'Partitions',
                members: 'Members',
                ...(group.topology.length > 0 && { topology: 'Topology' }),
                settings: 'Settings',
              }}
              keep={params('id', 'range')}
            />
            {tab === '' && (
              <List
                reading={{ data: group.positions }}
                columns={positionColumns(group)}
                keyOf={(row) => `${row.topic}/${row.partition}`}
                search="Search partitions"
                empty="The group has committed no offsets."
              />
            )}
            {tab === 'members' && (
              <List
                reading={{ data: group.members }}
                columns={memberColumns}
                search="Search members"
                empty="The group has no members."
              />
            )}
            {tab === 'settings' && <Settings type="group" name={id} />}
            {tab === 'topology' && <Topology of={group.topology} processors={group.processors} />}
          </>
        )}
      </Loaded>
    </>
  )
}
