import { go } from '../address.ts'
import { state, update } from '../state.ts'

export interface Place {
  readonly title: string
  readonly key: string
  readonly path: string
}

let isAfterG = false

/** Global keyboard shortcuts. Letter keys are ignored in fields and dialogs. */
export function onKey(event: KeyboardEvent, places: readonly Place[], find: () => void): void {
  const { key, ctrlKey, metaKey, altKey } = event
  const target = event.target as HTMLElement
  const run = (action: () => void) => {
    event.preventDefault()
    action()
  }
  const wasAfterG = isAfterG
  isAfterG = false
  if (key === 'k' && (ctrlKey || metaKey)) run(find)
  if (ctrlKey || metaKey || altKey || target.closest('dialog')) return
  if (target.closest('input, textarea, select, .sql-text')) {
    if (key === 'Escape' && !event.defaultPrevented)
      run(() => document.querySelector('main')?.focus({ preventScroll: true }))
    return
  }
  const place = wasAfterG ? places.find((one) => one.key === key) : undefined
  if (place !== undefined) run(() => go(place.path))
  else if (key === 'g') isAfterG = true
  else if (key === '?') run(find)
  else if (key === '/')
    run(() => (document.querySelector<HTMLElement>('main [type=search]') ?? { focus: find }).focus())
  else if (key === 'j' || key === 'k') run(() => focusRow(target, key === 'j' ? 1 : -1))
  else if (key === 'p') update({ isPaused: !state.isPaused })
  else if (key === 'Escape') document.querySelector<HTMLElement>('main .close')?.click()
}

function focusRow(from: HTMLElement, step: number): void {
  const rows = [...document.querySelectorAll('main tbody tr:has(a, button)')]
  const next = rows[Math.max(0, rows.indexOf(from.closest('tr')!) + step)]
  next?.querySelector<HTMLElement>('a, button')?.focus()
}
