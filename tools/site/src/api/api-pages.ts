import GithubSlugger from 'github-slugger'
import type { Links } from '../manual/links.ts'
import type { NavigationSection } from '../manual/navigation.ts'
import { highlight } from '../markdown/highlight.ts'
import { renderMarkdown } from '../markdown/render-markdown.ts'
import { escapeHtml, type Heading, linkTo, type Page, permalink } from '../page.ts'
import type { SearchEntry } from '../search.ts'
import { firstSentence, tagsToMarkdown } from './doc-comment.ts'
import type { Api, ApiModule } from './read-api.ts'
import type { ApiSymbol, Signature } from './symbol-reader.ts'

const OVERVIEW = 'api/index.html'

/** The sections of a module's index. By convention, the main entry points are the symbols that have an example. */
const INDEX_SECTIONS: [heading: string, belongs: (symbol: ApiSymbol) => boolean][] = [
  ['Main entry points', ({ signatures }) => signatures.some(({ comment }) => comment.includes('@example'))],
  ['Functions', ({ kind }) => kind === 'function'],
  ['Classes', ({ kind }) => kind === 'class'],
  ['Constants', ({ kind }) => kind === 'constant'],
  ['Interfaces', ({ kind }) => kind === 'interface'],
  ['Types', ({ kind }) => kind === 'type'],
]

/** Renders an overview, an index for each module, and a page for each symbol. */
export function renderApi({ modules, symbols }: Api, links: Links): { pages: Page[]; navigation: NavigationSection } {
  const renderer = new ApiRenderer(symbols, links)
  const items = [
    { label: 'Overview', url: OVERVIEW },
    ...modules.map(({ name }) => ({ label: name, url: indexOf(name) })),
  ]
  return {
    pages: [
      renderOverview(modules),
      ...modules.map((module) => renderer.renderModule(module)),
      ...symbols.map((symbol) => renderer.renderSymbol(symbol)),
    ],
    navigation: { title: 'API reference', groups: [{ label: '', items }] },
  }
}

function directoryOf(module: string): string {
  return `api/${module.replace('@ottla/', '')}`
}

function indexOf(module: string): string {
  return `${directoryOf(module)}/index.html`
}

function renderOverview(modules: ApiModule[]): Page {
  const cards = modules.map(
    ({ name, summary }) => `<a href="${linkTo(OVERVIEW, indexOf(name))}"><b>${name}</b>${escapeHtml(summary)}</a>`,
  )
  const html = `<h1>API reference</h1>
<p>These are the modules that applications import. The pages are generated from their types and TSDoc comments.</p>
<div class="modules">${cards.join('\n')}</div>`
  return { url: OVERVIEW, title: 'API reference', html, headings: [], entries: [] }
}

class ApiRenderer {
  readonly #urls = new Map<ApiSymbol, string>()
  readonly #links: Links

  constructor(symbols: ApiSymbol[], links: Links) {
    this.#links = links
    // `topic` and `Topic` need file names that differ in more than case, or one would replace the other on macOS.
    const taken = new Set<string>()
    for (const symbol of symbols) {
      const stem = `${directoryOf(symbol.module)}/${symbol.kind}-${symbol.name}`
      let url = `${stem}.html`
      for (let count = 2; taken.has(url.toLowerCase()); count += 1) url = `${stem}-${count}.html`
      taken.add(url.toLowerCase())
      this.#urls.set(symbol, url)
    }
  }

  renderModule({ name, summary, guide, exports }: ApiModule): Page {
    const url = indexOf(name)
    const guideLink = this.#links.resolve({ path: name, url }, { href: `/${guide}`, line: 1, isImage: false })
    const parts = [`<h1>${name}</h1>\n<p>${escapeHtml(summary)} <a href="${guideLink}">Read the guide</a> first.</p>`]
    const headings: Heading[] = []
    const sorted = [...exports].sort(([a], [b]) => a.localeCompare(b, 'en'))
    for (const [text, belongs] of INDEX_SECTIONS) {
      const rows = sorted
        .filter(([, symbol]) => belongs(symbol))
        .map(([exported, symbol]) => {
          const signature = symbol.signatures.find(({ comment }) => comment !== '')
          const sentence = signature && { ...signature, comment: firstSentence(signature.comment) }
          const description = sentence ? this.#renderComment(sentence, symbol, url).html : ''
          return `<dt><a href="${this.#link(url, symbol)}">${exported.replace(/(?<=[a-z])(?=[A-Z])/g, '<wbr>')}</a></dt><dd>${description}</dd>`
        })
      if (rows.length === 0) continue
      const id = text.toLowerCase().replaceAll(' ', '-')
      headings.push({ level: 2, id, text })
      parts.push(`<h2 id="${id}">${text}${permalink(id)}</h2>\n<dl class="symbols">${rows.join('\n')}</dl>`)
    }
    const entries = [{ title: name, context: 'API reference', text: summary, url, weight: 1 }]
    return { url, title: name, html: parts.join('\n'), headings, entries }
  }

  renderSymbol(symbol: ApiSymbol): Page {
    const { name, kind, module, source } = symbol
    const isExported = symbol.distance === 0
    const url = this.#urls.get(symbol)!
    const context = `${module} › ${kind}`
    // The KafkaJS names come after the client's own names, such as `Consumer`.
    const weight = (isExported ? 1.1 : 0.8) * (module.endsWith('kafkajs') ? 0.8 : 1)
    const intro = this.#renderSignatures(symbol.signatures, symbol, url)
    const usage = isExported
      ? `<code>import ${kind === 'interface' || kind === 'type' ? 'type ' : ''}{ ${name} } from '${module}'</code>`
      : `Other signatures of <code>${module}</code> use this type, but the module does not export it.`
    const parts = [`<h1>${name} <span class="kind">${kind}</span></h1>\n<p class="usage">${usage}</p>`, intro.html]
    const entries: SearchEntry[] = [{ title: name, context, text: intro.text, url, weight }]
    const headings: Heading[] = []

    const ids = new GithubSlugger()
    for (const member of symbol.members) {
      const id = ids.slug(member.name, true) || 'call'
      const { html, text } = this.#renderSignatures(member.signatures, symbol, url)
      headings.push({ level: 2, id, text: member.name })
      parts.push(`<h2 class="member" id="${id}">${escapeHtml(member.name)}${permalink(id)}</h2>`, html)
      if (member.name === 'constructor') continue
      entries.push({ title: `${name}.${member.name}`, context, text, url: `${url}#${id}`, weight: weight * 0.6 })
    }

    if (symbol.inherited.length > 0) {
      const names = symbol.inherited.map(({ name: member, owner }) => {
        const code = `<code>${escapeHtml(member)}</code>`
        return owner
          ? `<a href="${this.#link(url, owner)}#${new GithubSlugger().slug(member, true)}">${code}</a>`
          : code
      })
      const id = 'inherited-members'
      headings.push({ level: 2, id, text: 'Inherited members' })
      parts.push(`<h2 id="${id}">Inherited members${permalink(id)}</h2>\n<p class="inherited">${names.join(' ')}</p>`)
    }
    return { url, title: name, html: parts.join('\n'), headings, entries, source, parent: indexOf(module) }
  }

  #renderSignatures(signatures: Signature[], symbol: ApiSymbol, url: string): { html: string; text: string } {
    const comments = signatures.map((signature) => this.#renderComment(signature, symbol, url))
    const blocks = signatures.map(({ code, references }, index) => {
      // The first alternative skips the highlighter's tags and entities, so that only names in the code become links.
      const linked = highlight(code, 'ts').replace(/<[^>]*>|&#?\w+;|\w+/g, (word) => {
        const target = references.get(word)
        return target === undefined ? word : `<a href="${this.#link(url, target)}">${word}</a>`
      })
      return `<pre class="signature"><code>${linked}</code></pre>\n${comments[index]!.html}`
    })
    return {
      html: blocks.join('\n'),
      text: comments
        .map(({ text }) => text)
        .join(' ')
        .trim(),
    }
  }

  #renderComment({ comment, references }: Signature, symbol: ApiSymbol, url: string): { html: string; text: string } {
    const source = tagsToMarkdown(comment).replace(
      /\{@link ([\w.]+)[ |]*([^}]*)\}/g,
      (_, name: string, label: string) => {
        const text = label || `\`${name}\``
        return references.has(name.split('.')[0]!) ? `[${text}](symbol:${name})` : text
      },
    )
    const { html, passages } = renderMarkdown(source, (link) => {
      const [, name, member] = /^symbol:(\w+)(?:\.(\w+))?/.exec(link.href) ?? []
      if (name === undefined) return this.#links.resolve({ path: symbol.source, url }, link)
      return this.#link(url, references.get(name)!) + (member === undefined ? '' : `#${member}`)
    })
    // Examples are left out of the search, because nearly all of them mention the same few functions.
    const text = passages.map((passage) => passage.text).join(' ')
    return { html, text: comment.includes('@example') ? text.replace(/\bExample .*/s, '') : text }
  }

  #link(fromUrl: string, symbol: ApiSymbol): string {
    return linkTo(fromUrl, this.#urls.get(symbol)!)
  }
}
