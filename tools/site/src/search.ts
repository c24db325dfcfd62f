import MiniSearch from 'minisearch'

/** One possible search result: a section, a table row or an API symbol. */
export interface SearchEntry {
  title: string
  /** The titles of the page and section that contain the entry. */
  context: string
  text: string
  /** The URL relative to the root of the site, with its anchor. */
  url: string
  /** A factor for the entry's score. It puts the reference before the internals, for example. */
  weight: number
}

/** The search over all entries. It runs in the browser. */
export class SearchIndex {
  readonly #entries: SearchEntry[]
  readonly #index = new MiniSearch({ fields: ['title', 'context', 'text'], tokenize: indexedWords })

  private constructor(entries: SearchEntry[]) {
    this.#entries = entries
  }

  /** Indexes the entries in chunks, so that the page still reacts to typing in the meantime. */
  static async create(entries: SearchEntry[]): Promise<SearchIndex> {
    const search = new SearchIndex(entries)
    const documents = entries.map((entry, id) => ({ ...entry, id }))
    await search.#index.addAllAsync(documents, { chunkSize: 500 })
    return search
  }

  /** Returns the entries that contain all words of the query, best first. Typos are tolerated if nothing else matches. */
  find(query: string, limit: number): SearchEntry[] {
    const search = (fuzzy: number | false) =>
      this.#index.search(query, {
        tokenize: splitWords,
        combineWith: 'AND',
        boost: { title: 4, context: 1.5 },
        prefix: (word) => /\D./.test(word),
        fuzzy,
      })
    const exact = search(false)
    const wanted = normalize(query)
    return (exact.length > 0 ? exact : search(0.2))
      .map(({ id, score }) => {
        const entry = this.#entries[id as number]!
        // The name of a SQL function or a CLI option is followed by its arguments.
        const name = entry.title.replace(/(?<=\w)\(.*| <.*/, '')
        const words = normalize(name)
        // Entries with the wanted name come first, ordered by weight and by whether the punctuation matches too.
        const nameScore = words === wanted ? entry.weight + Number(name.toLowerCase() === query.toLowerCase()) : 0
        // The query `topics create` should find `ottla topics create` before the pages that only mention it.
        return { entry, nameScore, score: score * entry.weight * (words.endsWith(` ${wanted}`) ? 3 : 1) }
      })
      .sort((a, b) => b.nameScore - a.nameScore || b.score - a.score)
      .slice(0, limit)
      .map(({ entry }) => entry)
  }
}

export function splitWords(text: string): string[] {
  return text.match(/[\p{L}\p{N}]+/gu) ?? []
}

function normalize(text: string): string {
  return splitWords(text).join(' ').toLowerCase()
}

/** Returns the words of a text, and also the parts of camelCase names, so that `driver` finds `TopologyTestDriver`. */
function indexedWords(text: string): string[] {
  const words = splitWords(text)
  return words.concat(
    words.filter((word) => /[a-z][A-Z]/.test(word)).flatMap((word) => word.split(/(?<=[a-z])(?=[A-Z])/)),
  )
}
