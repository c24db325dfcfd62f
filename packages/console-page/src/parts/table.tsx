import type { Page } from '@ottla/console/api'
import type { ComponentChildren } from 'preact'
import { go, here, param, params } from '../address.ts'
import type { Reading } from '../server.ts'
import { state } from '../state.ts'
import { type Bulk, useBulk } from './bulk.tsx'
import { exact } from './figures.ts'
import { Check } from './form.tsx'
import { Loaded, type Parent, SCROLLABLE } from './layout.tsx'

export interface Column<Row> {
  readonly title: string
  /** A control that takes the place of the title. */
  readonly head?: ComponentChildren
  readonly cell: (row: Row) => ComponentChildren
  /** The row field by which the server sorts this column. */
  readonly sort?: keyof Row & string
  /** The column's style: `number` aligns it right, `grow` gives it the free width, and `wide` hides it on a phone. */
  readonly look?: string
}

interface TableProps<Row> {
  readonly columns: readonly Column<Row>[]
  readonly empty: string
  readonly keyOf?: (row: Row) => string
}

const ROW_HEIGHT = 32

/** The search, sort order and page from the URL. */
export const listParams = () => params('q', 'sort', 'page')

export function Table<Row>(props: TableProps<Row> & { rows: readonly Row[]; isSortable?: boolean }) {
  const { rows, columns, empty, keyOf, isSortable } = props
  if (rows.length === 0) return <p class="empty">{empty}</p>
  const drawn = state.isFirstFrame ? rows.slice(0, Math.ceil(innerHeight / ROW_HEIGHT)) : rows
  return (
    <div class="table" {...SCROLLABLE}>
      <table>
        <thead>
          <tr>
            {columns.map((column, index) => (
              <Head key={index} column={column} isSortable={isSortable} />
            ))}
          </tr>
        </thead>
        <tbody>
          {drawn.map((row, index) => (
            <tr key={keyOf?.(row) ?? index}>
              {columns.map(({ look, cell }, index) => {
                const content = cell(row)
                const isZero = typeof content === 'string' && /^(0|0\/s|0 s|0 B|–)$/.test(content)
                return (
                  <td key={index} class={`${look ?? ''}${isZero ? ' faint' : ''}`}>
                    {content}
                  </td>
                )
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

function Head<Row>({ column, isSortable }: { column: Column<Row>; isSortable: boolean | undefined }) {
  const { title, sort, look } = column
  if (!sort || !isSortable) return <th class={look}>{column.head ?? title}</th>
  const order = param('sort') === sort ? 'ascending' : param('sort') === `-${sort}` ? 'descending' : undefined
  const isDescendingNext = order === undefined ? look?.includes('number') : order === 'ascending'
  return (
    <th class={look} aria-sort={order}>
      <a href={here({ sort: isDescendingNext ? `-${sort}` : sort, page: '' })}>{title}</a>
    </th>
  )
}

/** A list that the server searches, sorts and pages. `children` appear next to the search box. */
export function List<Row>(
  props: TableProps<Row> & Parent & { reading: Reading<Page<Row>>; search: string; bulk?: Bulk<Row> },
) {
  const { reading, search, children, empty, bulk, ...table } = props
  const { start, bar, column } = useBulk(bulk, reading.data?.rows ?? [])
  const columns = column ? [column, ...table.columns] : table.columns
  return (
    <>
      <div class="bar">
        <input
          type="search"
          placeholder={search}
          aria-label={search}
          value={param('q')}
          onInput={({ currentTarget }) => go(here({ q: currentTarget.value, page: '' }), 'replace')}
        />
        {children}
        {start}
        {reading.data && <Pager {...reading.data} />}
      </div>
      {bar}
      <Loaded reading={reading}>
        {({ rows }) => (
          <Table {...table} columns={columns} rows={rows} empty={param('q') ? 'Nothing matches.' : empty} isSortable />
        )}
      </Loaded>
    </>
  )
}

function Pager({ total, page, size }: Page<unknown>) {
  if (total <= size) return null
  const end = Math.min(total, (page + 1) * size)
  return (
    <div class="actions">
      <span class="faint">
        {exact(page * size + 1)}–{exact(end)} of {exact(total)}
      </span>
      <button type="button" disabled={page === 0} onClick={() => go(here({ page: page - 1 }))}>
        Previous
      </button>
      <button type="button" disabled={end === total} onClick={() => go(here({ page: page + 1 }))}>
        Next
      </button>
    </div>
  )
}

/** A checkbox whose state is stored in the URL. */
export function Toggle({ name, label }: { name: string; label: string }) {
  return (
    <Check isChecked={param(name) === 'true'} onToggle={(isOn) => go(here({ [name]: isOn, page: '' }))}>
      {label}
    </Check>
  )
}
