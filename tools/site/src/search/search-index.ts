import MiniSearch from 'minisearch'
import SearchableMap from 'minisearch/SearchableMap'
import { stemmer } from 'stemmer'
import type { Passage } from '../manual/markdown.ts'
import { findSynonyms, splitQuery, splitWords } from './words.ts'

/** A result as VitePress's dialog expects it: `id` is the URL, and the keys of `match` are highlighted. */
interface Result {
  id: string
  title: string
  titles: string[]
  match: Record<string, unknown>
}

type Entry = Omit<Result, 'match'> & { weight: number }

const OPTIONS = {
  fields: ['title', 'titles', 'text'],
  tokenize: splitWords,
  processTerm: (word: string) => [...new Set([stemmer(word), word])],
}
const SYNONYM_WEIGHT = 0.8
/** MiniSearch's typical score for a word in a heading. */
const HEADING_SCORE = 25
const ROW_WEIGHT = 0.5
/** The first pattern that matches a page's URL applies. The broker's main guides come first, and the API last. */
const PAGE_WEIGHTS: [RegExp, number][] = [
  [/^docs\/(broker\/(security|topics|clusters|groups|monitor)|upgrade\/index)\./, 1.15],
  [
    /^docs\/(?!migrate|reference|internals|formats|decisions|moved|index)|^packages\/(client|testing|streams|serdes|schema-registry)\//,
    1,
  ],
  [/^docs\/(migrate\/|reference\/(sql|performance|compatibility)\.)|^index/, 0.9],
  [/^docs\/reference\/(config|errors)\./, 0.55],
  [/^docs\/reference\//, 0.5],
  [/^api\/kafkajs\//, 0.25],
  [/^api\//, 0.3],
  [/^/, 0.45],
]

/**
 * The ranking behind VitePress's search dialog, which imports this class in place of MiniSearch. MiniSearch's options
 * alone cannot correct only the unknown words of a query, or limit the results from one page.
 */
export default class SearchIndex {
  readonly #entries: Entry[]
  readonly #index: MiniSearch
  /** How often each word occurs. A typo is corrected to the most common similar word. */
  readonly #counts: SearchableMap<number>

  private constructor(json: string) {
    const { entries, index, counts } = JSON.parse(json)
    this.#entries = entries
    this.#index = MiniSearch.loadJS(index, OPTIONS)
    this.#counts = SearchableMap.from(counts)
  }

  static loadJSON(json: string): SearchIndex {
    return new SearchIndex(json)
  }

  static serialize(pages: { url: string; passages: Passage[] }[], base: string): string {
    const entries: Entry[] = []
    const index = new MiniSearch(OPTIONS)
    const counts = new Map<string, number>()
    for (const { url, passages } of pages) {
      const [, pageWeight] = PAGE_WEIGHTS.find(([pattern]) => pattern.test(url))!
      for (const { id, title, titles, text } of passages) {
        if ([title, ...titles].includes('File map')) continue
        const weight = pageWeight * (id.startsWith('row:') ? ROW_WEIGHT : titles.length === 0 ? 1.1 : 1)
        index.add({ id: entries.length, title, titles, text })
        entries.push({ id: `${base}${url}${id && `#${id}`}`, title, titles, weight })
        for (const word of splitWords(`${title} ${text}`)) counts.set(word, (counts.get(word) ?? 0) + 1)
      }
    }
    return JSON.stringify({ entries, index, counts: [...counts] })
  }

  /** Returns the best passages first. The exact name of a setting, error, command or symbol leads to its definition. */
  search(query: string): Result[] {
    const words = splitQuery(query, (word) => this.#counts.has(word)).map((word) => this.#correct(word))
    const hits = new Map<Entry, { sum: number; words: number }>()
    for (const word of words) {
      for (const [entry, score] of this.#scoreWord(word)) {
        const hit = hits.get(entry) ?? { sum: 0, words: 0 }
        hits.set(entry, { sum: hit.sum + score, words: hit.words + 1 })
      }
    }
    const byScore = (a: { score: number }, b: { score: number }) => b.score - a.score
    const ranked = [...hits].map(([entry, hit]) => ({ entry, score: hit.sum * hit.words ** 0.5 * entry.weight }))
    // Further passages of a page raise its best one, and count less themselves, so that one page does not fill the list.
    const pages = new Map<string, typeof ranked>()
    for (const hit of ranked.sort(byScore)) {
      const url = hit.entry.id.replace(/#.*/, '')
      const better = pages.get(url) ?? []
      hit.score *= 0.7 ** better.length
      if (better[0]) better[0].score += hit.score * 0.2
      pages.set(url, [...better, hit])
    }
    const match = Object.fromEntries(words.map((word) => [word, []]))
    const best = [...this.#findDefinition(query.trim()), ...ranked.sort(byScore).map(({ entry }) => entry)]
    // The dialog inserts titles as HTML.
    const toHtml = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
    return [...new Set(best)].map(({ id, title, titles }) => ({
      id,
      title: toHtml(title),
      titles: titles.map(toHtml),
      match,
    }))
  }

  #findDefinition(query: string): Entry[] {
    const code = /^(?:error |code )+(\d+)$/i.exec(query)?.[1]
    const rows = code === undefined ? [] : this.#find(code).map(({ id }) => this.#entries[id]!)
    if (code !== undefined) return rows.filter(({ id }) => id.includes('/errors.html#row:'))
    const isName = /^\S*([._]|[a-z][A-Z]|--)\S*$/.test(query)
    const names = isName ? [query] : query.includes(' ') ? [`ottla ${query.replace(/^ottla /, '')}`] : []
    return this.#entries
      .filter(({ id, title }) => /\/(reference|api)\//.test(id) && names.includes(title.replace(/\(.*| <.*/, '')))
      .sort((a, b) => b.weight - a.weight)
      .slice(0, 1)
  }

  #find(term: string) {
    return this.#index.search(term, { processTerm: String, boost: { title: 2, titles: 0.7 } })
  }

  /** Scores the passages that have the word, another form of it, or a synonym. A rare word counts for more. */
  #scoreWord(word: string): Map<Entry, number> {
    const stem = stemmer(word)
    const rarity = Math.log(1 + this.#entries.length / (20 + this.#find(stem).length))
    const scores = new Map<Entry, number>()
    for (const term of new Set([word, stem, ...findSynonyms(stem)])) {
      const weight = term === word ? 1 : term === stem ? 0.95 : SYNONYM_WEIGHT
      const results = this.#find(term)
      for (const { id, score } of results) {
        // The square root keeps one word in a heading from outranking a passage that has all words.
        const relevance = Math.sqrt(score / Math.max(HEADING_SCORE, results[0]!.score))
        const entry = this.#entries[id]!
        scores.set(entry, Math.max(scores.get(entry) ?? 0, rarity * weight * relevance))
      }
    }
    return scores
  }

  /** Replaces an unknown word with the likeliest known word that completes it or is spelled almost the same. */
  #correct(word: string): string {
    const candidates = [...this.#counts.atPrefix(word)]
    const isInflected = candidates.length === 0 && /(s|ed|ing)$/.test(word) && this.#find(stemmer(word)).length > 0
    if (this.#counts.has(word) || isInflected || findSynonyms(stemmer(word)).length > 0) return word
    const letters = (text: string) => [...text].sort().join('')
    for (const [known, [count, distance]] of this.#counts.fuzzyGet(word, 2)) {
      // Two swapped letters count as one mistake.
      const mistakes = letters(known) === letters(word) ? 1 : distance
      if (word.length > 3 * mistakes) candidates.push([known, count / 100 ** mistakes])
    }
    return candidates.sort((a, b) => b[1] - a[1])[0]?.[0] ?? word
  }
}
