import type { ResultOf } from '@ottla/console/api'
import { dateTime, exact } from '../parts/figures.ts'
import { Loaded, Name, Section, Status } from '../parts/layout.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { useRead } from '../server.ts'

const columns: readonly Column<ResultOf<'sync-tables'>[number]>[] = [
  { title: 'Table', cell: ({ table }) => <Name of={table} /> },
  { title: 'State', cell: ({ state }) => <Status of={state} /> },
  { title: 'Snapshot', look: 'wide', cell: ({ snapshot }) => snapshot },
  { title: 'Lag', look: 'number', cell: ({ lag }) => (typeof lag === 'number' ? exact(lag) : '') },
  { title: 'Complete up to', cell: ({ completeMs }) => (completeMs ? dateTime(completeMs) : '') },
  { title: 'Reason', look: 'grow wrap', cell: ({ reason }) => reason },
]

export function SyncTables({ name }: { readonly name: string }) {
  return (
    <Section title={`Tables of the sync ${name}`}>
      <Loaded reading={useRead('sync-tables', { name })}>
        {(tables) => <Table rows={tables} columns={columns} empty="It has found no tables yet." />}
      </Loaded>
    </Section>
  )
}
