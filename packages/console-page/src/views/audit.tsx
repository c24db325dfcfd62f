import type { ResultOf } from '@ottla/console/api'
import { dateTime } from '../parts/figures.ts'
import { Heading, Name, Status } from '../parts/layout.tsx'
import { type Column, List, listParams } from '../parts/table.tsx'
import { useRead } from '../server.ts'

const columns: readonly Column<ResultOf<'audit'>['rows'][number]>[] = [
  { title: 'Time', look: 'faint', cell: ({ atMs }) => dateTime(atMs) },
  { title: 'From', look: 'wide', cell: ({ address }) => address },
  { title: 'Action', cell: ({ action }) => action },
  { title: 'Details', look: 'grow code wide wrap', cell: ({ details }) => <Name of={details} /> },
  {
    title: 'Outcome',
    look: 'wrap outcome',
    cell: ({ outcome }) => <Status of={outcome} />,
  },
]

export function Audit() {
  return (
    <>
      <Heading title="Audit" note="Your recent changes and exports. The log of the console has those of all users." />
      <List
        reading={useRead('audit', listParams())}
        columns={columns}
        search="Search the audit"
        empty="Nothing was changed since the console started."
      />
    </>
  )
}
