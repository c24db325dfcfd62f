import { type SearchEntry, SearchIndex, splitWords } from '../search.ts'

const MAX_RESULTS = 30
const EXCERPT_LENGTH = 240

/** Opens the search with `/` or Ctrl-K. The arrow keys select a result, and Enter opens it. */
export function setUpSearch(siteRoot: URL): void {
  const dialog = document.querySelector<HTMLDialogElement>('dialog.search')!
  const input = dialog.querySelector('input')!
  const list = dialog.querySelector('[role=listbox]')!
  const status = dialog.querySelector('[role=status]')!
  let loading: Promise<SearchIndex> | undefined
  let results: HTMLAnchorElement[] = []
  let selected = 0

  const select = (position: number) => {
    selected = (position + results.length) % results.length || 0
    for (const [index, result] of results.entries()) result.ariaSelected = String(index === selected)
    input.setAttribute('aria-activedescendant', results[selected]?.id ?? '')
    results[selected]?.scrollIntoView({ block: 'nearest' })
  }

  const update = async () => {
    if (loading === undefined) status.textContent = 'Loading the index …'
    loading ??= loadIndex(siteRoot)
    const index = await loading.catch((error: Error) => {
      status.textContent = error.message
      loading = undefined
    })
    if (!index) return
    const query = input.value.trim()
    results = index.find(query, MAX_RESULTS).map((entry, position) => renderResult(entry, position, query, siteRoot))
    list.replaceChildren(...results)
    input.ariaExpanded = String(results.length > 0)
    if (query === '') status.textContent = 'Try min.insync.replicas, NOT_LEADER_OR_FOLLOWER or topics create.'
    else status.textContent = results.length > 0 ? '↑ ↓ to select, Enter to open' : `No results for “${query}”.`
    select(0)
  }

  let updated = Promise.resolve()
  const open = () => {
    dialog.showModal()
    input.select()
    updated = update()
  }
  document.querySelector('.open-search')!.addEventListener('click', open)
  document.addEventListener('keydown', (event) => {
    const isShortcut = event.key === '/' || (event.key === 'k' && (event.ctrlKey || event.metaKey))
    if (!isShortcut || dialog.open) return
    event.preventDefault()
    open()
  })
  input.addEventListener('input', () => {
    updated = update()
  })
  input.addEventListener('keydown', async (event) => {
    if (event.isComposing || !['ArrowDown', 'ArrowUp', 'Enter'].includes(event.key)) return
    event.preventDefault()
    // A reader can press a key before the index has loaded.
    await updated
    if (event.key === 'Enter') results[selected]?.click()
    else select(selected + (event.key === 'ArrowDown' ? 1 : -1))
  })
  // The dialog itself is the target only of clicks on its backdrop. A result on the same page loads no new document.
  dialog.addEventListener('click', ({ target }) => {
    if (target === dialog || (target as Element).closest('a')) dialog.close()
  })
}

async function loadIndex(siteRoot: URL): Promise<SearchIndex> {
  await new Promise((resolve, reject) => {
    const script = document.createElement('script')
    script.src = new URL('assets/search-entries.js', siteRoot).href
    script.onload = resolve
    script.onerror = () => reject(new Error('The search index could not be loaded. Type again to retry.'))
    document.head.append(script)
  })
  return SearchIndex.create((window as unknown as { searchEntries: SearchEntry[] }).searchEntries)
}

function renderResult(entry: SearchEntry, position: number, query: string, siteRoot: URL): HTMLAnchorElement {
  const words = new RegExp(`(${splitWords(query).join('|')})`, 'i')
  const match = entry.text.search(words)
  const start = match < 70 ? 0 : entry.text.indexOf(' ', match - 50) + 1
  const excerpt = (start > 0 ? '… ' : '') + entry.text.slice(start, start + EXCERPT_LENGTH)

  const link = document.createElement('a')
  link.href = new URL(entry.url, siteRoot).href
  link.id = `site:result-${position}`
  link.role = 'option'
  link.tabIndex = -1
  for (const [tag, text] of [
    ['b', entry.title],
    ['small', entry.context],
    ['span', excerpt],
  ] as const) {
    // Splitting at a pattern with a group puts the matches at the odd positions.
    const parts = text.split(words).map((part, index) => {
      return index % 2 === 0 || tag === 'small'
        ? part
        : Object.assign(document.createElement('mark'), { textContent: part })
    })
    link.appendChild(document.createElement(tag)).append(...parts)
  }
  return link
}
