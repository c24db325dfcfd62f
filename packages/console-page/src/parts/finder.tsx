import { useState } from 'preact/hooks'
import { go, groupHref, topicHref } from '../address.ts'
import { useRead } from '../server.ts'
import { Dialog } from './form.tsx'
import type { Place } from './keys.ts'

/** The command palette, which finds a topic, group or section by name. */
export function Finder({ places, onClose }: { places: readonly Place[]; onClose: () => void }) {
  const [q, setQ] = useState('')
  const [wanted, setChosen] = useState(0)
  const { data } = useRead('find', { q })
  const matches = (name: string) => q.split(' ').every((word) => name.toLowerCase().includes(word.toLowerCase()))
  const named = (names: readonly string[] = []) => (q === '' ? [] : names.filter(matches))
  const found = [
    ...named(data?.topics).map((name) => ({ name, hint: 'topic', path: topicHref(name) })),
    ...named(data?.groups).map((name) => ({ name, hint: 'group', path: groupHref(name) })),
    ...places
      .filter(({ title }) => matches(title))
      .map(({ title, key, path }) => ({ name: title, hint: `g ${key}`, path })),
  ]
  const chosen = Math.min(wanted, found.length - 1)
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: found.length - 1, Enter: 0 }[event.key]
    if (step === undefined || found.length === 0) return
    event.preventDefault()
    if (event.key !== 'Enter') return setChosen((chosen + step) % found.length)
    onClose()
    go(found[chosen]!.path)
  }
  return (
    <Dialog label="Find" look="finder" onClose={onClose}>
      <input
        aria-label="Find a topic, a group or a page"
        placeholder="Find a topic, a group or a page"
        onKeyDown={onKeyDown}
        onInput={({ currentTarget }) => {
          setQ(currentTarget.value)
          setChosen(0)
        }}
      />
      {found.map(({ name, hint, path }, index) => (
        <a key={path} href={path} aria-current={index === chosen || undefined} onClick={onClose}>
          <bdi>{name}</bdi> <kbd>{hint}</kbd>
        </a>
      ))}
      <p class="faint">
        <kbd>/</kbd> search <kbd>j</kbd> <kbd>k</kbd> rows <kbd>p</kbd> pause <kbd>Esc</kbd> close
      </p>
    </Dialog>
  )
}
