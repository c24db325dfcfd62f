import type { ResultOf } from '@ottla/console/api'
import { href, param } from '../address.ts'
import { exact, size } from '../parts/figures.ts'
import { Heading, Loaded, Meter, Name, Section, Status } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { useRead } from '../server.ts'
import { Settings } from './settings.tsx'

type BrokerRow = ResultOf<'brokers'>[number]

const brokerLink = ({ id }: { id: number }) => <a href={href('/broker', { id })}>Broker {id}</a>

const brokerColumns: readonly Column<BrokerRow>[] = [
  { title: 'Broker', cell: brokerLink },
  { title: 'State', cell: ({ isUp, isSilent }) => <Status of={isUp ? 'Up' : isSilent ? 'Unresponsive' : 'Down'} /> },
  { title: 'Address', look: 'grow', cell: ({ address = '–' }) => address },
  { title: 'Rack', look: 'wide', cell: ({ rack }) => rack ?? '–' },
  { title: 'Leads', look: 'number', cell: ({ leaders }) => exact(leaders) },
  { title: 'Replicas', look: 'number wide', cell: ({ replicas }) => exact(replicas) },
  {
    title: 'Out of sync',
    look: 'number wide',
    cell: ({ outOfSync }) => (outOfSync > 0 ? <b class="amber">{exact(outOfSync)}</b> : '0'),
  },
]

const diskColumns: readonly Column<BrokerRow['disks'][number] & { id: number }>[] = [
  { title: 'Broker', cell: brokerLink },
  {
    title: 'Folder',
    look: 'grow code',
    cell: ({ path, error }) => (
      <>
        {error && <Status of="Failed" />} <Name of={path} />
      </>
    ),
  },
  { title: 'Replicas', look: 'number wide', cell: ({ replicas }) => exact(replicas) },
  { title: 'Logs', look: 'number', cell: ({ bytes }) => size(bytes) },
  { title: 'Free', look: 'number', cell: ({ usableBytes }) => size(usableBytes) },
  { title: 'Volume', look: 'number wide', cell: ({ totalBytes }) => size(totalBytes) },
  {
    title: 'Used',
    look: 'wide',
    cell: ({ totalBytes = 0, usableBytes = 0 }) => (
      <Meter value={totalBytes - usableBytes} of={totalBytes} tone={usableBytes < totalBytes / 10 ? 'red' : ''} />
    ),
  },
]

const quorumColumns: readonly Column<ResultOf<'quorum'>[number]>[] = [
  { title: 'Node', cell: ({ id }) => id },
  { title: 'Role', look: 'grow', cell: ({ role }) => <Status of={role} /> },
  { title: 'Records behind', look: 'number', cell: ({ lag }) => exact(lag) },
]

export function Brokers() {
  const quorum = useRead('quorum')
  return (
    <>
      <Heading title="Brokers" />
      <Loaded reading={useRead('brokers')}>
        {(brokers) => (
          <>
            <Table rows={brokers} columns={brokerColumns} empty="" />
            <Section title="Disks">
              <Table
                rows={brokers.flatMap(({ id, disks }) => disks.map((disk) => ({ id, ...disk })))}
                columns={diskColumns}
                empty="Disks need the right to describe the cluster."
              />
            </Section>
          </>
        )}
      </Loaded>
      <Section title="Metadata quorum">
        <Table rows={quorum.data ?? []} columns={quorumColumns} empty={quorum.error ?? 'Loading…'} />
      </Section>
    </>
  )
}

export function Broker() {
  return (
    <>
      <Heading
        title={`Broker ${param('id')}`}
        under={['Brokers', '/brokers']}
        note="Settings that differ from the default"
      />
      <Settings type="broker" name={param('id')} />
    </>
  )
}
