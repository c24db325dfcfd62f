import { useState } from 'preact/hooks'
import { counted } from './figures.ts'
import { Action, Field } from './form.tsx'
import { Name } from './layout.tsx'

/** The changes that a list offers for several rows at once. */
export interface Bulk<Row> {
  readonly noun: string
  /** Identifies a row, to the user as well. */
  readonly nameOf: (row: Row) => string
  readonly isAllowed: boolean
  readonly actions: readonly BulkAction<Row>[]
}

interface BulkAction<Row> {
  readonly label: string
  /** The consequence of a change that cannot be undone. The user must then type the number of rows. */
  readonly warning?: string
  readonly apply: (row: Row) => Promise<unknown>
}

/** Returns the buttons and the checkbox column of a list. The selection is kept across searches and pages. */
export function useBulk<Row>(bulk: Bulk<Row> | undefined, rows: readonly Row[]) {
  const [selected, setSelected] = useState<ReadonlyMap<string, Row> | undefined>(undefined)
  if (bulk === undefined) return {}
  const { noun, nameOf, actions } = bulk
  if (selected === undefined) {
    const start = (
      <button type="button" onClick={() => setSelected(new Map())}>
        Select
      </button>
    )
    return { start: bulk.isAllowed && rows.length > 0 && start }
  }
  const checkbox = (label: string, covered: readonly Row[]) => {
    const isChecked = covered.every((row) => selected.has(nameOf(row)))
    const toggle = () => {
      const next = new Map(selected)
      for (const row of covered) {
        if (isChecked) next.delete(nameOf(row))
        else next.set(nameOf(row), row)
      }
      setSelected(next)
    }
    return <input type="checkbox" aria-label={label} checked={isChecked} onChange={toggle} />
  }
  /** Each row is its own request, so it is authorized and audited alone. Rows that fail stay selected. */
  const applyToAll = async ({ apply }: BulkAction<Row>, form: HTMLFormElement) => {
    const left = new Map(selected)
    const failures: string[] = []
    for (const [name, row] of selected) {
      // The user has closed the dialog.
      if (!form.isConnected) break
      await apply(row).then(
        () => left.delete(name),
        ({ message }: Error) =>
          failures.push(
            message.startsWith(`${name}: `) || message.startsWith(`${name} `) ? message : `${name}: ${message}`,
          ),
      )
    }
    setSelected(left.size === 0 ? undefined : left)
    const summary = `Done for ${selected.size - left.size} of ${counted(selected.size, noun)}.`
    if (failures.length > 0 && form.isConnected) throw new Error([summary, ...failures].join('\n'))
    return summary
  }
  const bar = (
    <div class="bar">
      <b role="status">{counted(selected.size, noun)} selected</b>
      {actions.map((action) => (
        <Action
          key={action.label}
          label={action.label}
          title={`${action.label}: ${counted(selected.size, noun)}`}
          isAllowed={selected.size > 0}
          isDanger={action.warning !== undefined}
          onSubmit={(_values, form) => applyToAll(action, form)}
        >
          <ul class="selected">
            {[...selected.keys()].map((name) => (
              <li key={name}>
                <Name of={name} />
              </li>
            ))}
          </ul>
          {action.warning && <p>{action.warning} This cannot be undone.</p>}
          {action.warning && (
            <Field label={`Type ${selected.size} to confirm`} name="count" required pattern={String(selected.size)} />
          )}
        </Action>
      ))}
      <button type="button" class="plain" onClick={() => setSelected(undefined)}>
        Stop selecting
      </button>
    </div>
  )
  const head = checkbox('Select all on this page', rows)
  return { bar, column: { title: '', head, cell: (row: Row) => checkbox(`Select ${nameOf(row)}`, [row]) } }
}
