import type { ResultOf } from '@ottla/console/api'
import { href } from '../address.ts'
import { Charts, RangePicker } from '../parts/chart.tsx'
import { atLeast, counted, duration, exact, rate, size } from '../parts/figures.ts'
import { Heading, Loaded, Problem, Section, Stats } from '../parts/layout.tsx'
import { Table } from '../parts/table.tsx'
import { useRead } from '../server.ts'
import { OpenGaps } from './gaps.tsx'
import { groupColumns, PARTIAL_LAG } from './groups.tsx'
import { topicColumns } from './topics.tsx'
import { WorkProblems } from './work-problems.tsx'

const ALERTS_MAX = 5
/** The findings that have an alert of their own, or a warning above every view. */
const SHOWN_ELSEWHERE = ['no controller', 'broker unreachable', 'disk failed']
const topicsShown = topicColumns.filter(({ title }) => ['Topic', '', 'In', 'Size'].includes(title))
const groupsShown = groupColumns.filter(({ title }) => ['Group', '', 'Lag', 'Behind'].includes(title))

export function Overview() {
  const reading = useRead('overview')
  return (
    <>
      <Heading title="Overview" note={reading.data && `Cluster ${reading.data.clusterId}`}>
        <RangePicker />
      </Heading>
      <Loaded reading={reading}>
        {(cluster) => (
          <>
            <Alerts {...cluster} />
            <WorkProblems />
            <OpenGaps />
            <Stats
              of={[
                [
                  'Brokers',
                  `${cluster.brokers - cluster.down.length}`,
                  cluster.down.length > 0 ? `of ${cluster.brokers} up` : 'up',
                ],
                ['Topics', exact(cluster.topics), `with ${counted(cluster.partitions, 'partition')}`],
                ['Groups', atLeast(cluster.groups, !cluster.hasAllGroups, exact)],
                ['Messages in', rate(cluster.rate)],
                ['Size', atLeast(cluster.bytes, cluster.areBytesPartial, size)],
                [
                  'Lag',
                  atLeast(cluster.lag, cluster.isLagPartial),
                  cluster.lag > 0 && (cluster.lagSeconds > 0 || !cluster.isAgePartial)
                    ? `${cluster.isAgePartial ? 'at least' : 'up to'} ${duration(cluster.lagSeconds)}`
                    : '',
                ],
              ]}
            />
            {cluster.isLagPartial && <p class="faint">{PARTIAL_LAG}</p>}
            <div class="columns">
              <Charts of="topics" count={1} />
              <Charts of="groups" count={1} />
              <Section title="Busiest topics" aside={<a href={href('/topics?sort=-rate')}>All topics</a>}>
                <Table
                  rows={cluster.busiest}
                  columns={topicsShown}
                  keyOf={({ name }) => name}
                  empty="There are no topics yet."
                />
              </Section>
              <Section title="Groups furthest behind" aside={<a href={href('/groups')}>All groups</a>}>
                <Table
                  rows={cluster.furthest}
                  columns={groupsShown}
                  keyOf={({ id }) => id}
                  empty="There are no groups yet."
                />
              </Section>
            </div>
          </>
        )}
      </Loaded>
    </>
  )
}

function Alerts({ down: notUp, silent, offline, underReplicated, badDisks, findings }: ResultOf<'overview'>) {
  // Silent brokers are reported above every view.
  const down = notUp.filter((id) => !silent.includes(id))
  const partitions = <a href={href('/replication')}>Show partitions</a>
  const brokers = <a href={href('/brokers')}>Show brokers</a>
  const are = (count: number) => (count === 1 ? 'is' : 'are')
  return (
    <>
      {findings
        .filter(({ problem }) => !SHOWN_ELSEWHERE.includes(problem))
        .slice(0, ALERTS_MAX)
        .map(({ problem, detail }) => (
          <Problem
            key={detail}
            text={`${detail[0]!.toUpperCase()}${detail.slice(1)}.`}
            isMild={problem === 'unknown'}
          />
        ))}
      {down.length > 0 && (
        <Problem text={`${down.length === 1 ? 'Broker' : 'Brokers'} ${down.join(', ')} ${are(down.length)} down.`}>
          {brokers}
        </Problem>
      )}
      {offline > 0 && (
        <Problem text={`${counted(offline, 'partition')} ${are(offline)} offline.`}>{partitions}</Problem>
      )}
      {underReplicated > 0 && (
        <Problem text={`${counted(underReplicated, 'partition')} ${are(underReplicated)} under-replicated.`} isMild>
          {partitions}
        </Problem>
      )}
      {badDisks.slice(0, ALERTS_MAX).map(({ id, path, error }) => (
        <Problem
          key={`${id}${path}`}
          text={`The disk of ${path} on broker ${id} ${error ? 'has failed' : 'is more than 90 % full'}.`}
          isMild={!error}
        >
          {brokers}
        </Problem>
      ))}
    </>
  )
}
