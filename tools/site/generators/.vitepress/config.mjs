import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { markPassages, rewriteLinks } from '../../src/manual/markdown.ts'

const { base, sidebar, hrefs } = JSON.parse(readFileSync('dist/site.json', 'utf8'))

/** Makes VitePress read a page as a git host does. */
function plainMarkdown(md) {
  md.disable(['emoji', 'snippet', 'toc'])
  md.core.ruler.before('anchor', 'manual', ({ tokens, env }) => {
    markPassages(tokens)
    rewriteLinks(tokens, ({ href }) => hrefs[env.relativePath]?.[href] ?? href)
  })
  const { rules } = md.renderer
  const { text, fence } = rules
  const { escapeHtml } = md.utils
  rules.text = (...args) => text(...args).replaceAll('&lt;br&gt;', '<br>')
  rules.table_open = (tokens, index) => `<table tabindex="0"${md.renderer.renderAttrs(tokens[index])}>`
  rules.fence = (tokens, index, ...rest) => {
    const file = /\bfile=(\S+)/.exec(tokens[index].info)?.[1]
    return (file ? `<p class="file">${escapeHtml(file)}</p>` : '') + fence(tokens, index, ...rest)
  }
  // Vue gets each page as a string instead of a template, so `{{ }}` stays text and there is little to compile.
  const render = md.render.bind(md)
  md.render = (source, env) => `<div v-html="${escapeHtml(JSON.stringify(render(source, env)))}" />`
}

/** Gives the lines of a source file the anchors that git hosts use, such as `#L12`. */
const lineAnchors = {
  line(node, number) {
    if (this.options.meta.__raw.endsWith('anchors')) node.properties.id = `L${number}`
  },
}

/** Connects the search dialog to our index and ranking. */
const searchModules = {
  minisearch: resolve('../src/search/search-index.ts'),
  '@localSearchIndex': resolve('dist/search-locales.js'),
}
const search = {
  name: 'search',
  enforce: 'pre',
  resolveId: (id, importer) => (importer?.includes('VPLocalSearchBox') ? searchModules[id] : undefined),
}

export default {
  title: 'Ottla',
  description: 'Apache Kafka in TypeScript',
  base,
  srcDir: 'dist/pages',
  outDir: 'dist/manual',
  cacheDir: 'dist/cache',
  metaChunk: true,
  // `readManual` has already checked the links and their anchors.
  ignoreDeadLinks: true,
  head: [['link', { rel: 'icon', href: `${base}assets/icon.svg` }]],
  markdown: {
    html: false,
    linkify: false,
    attrs: { disable: true },
    config: plainMarkdown,
    codeTransformers: [lineAnchors],
  },
  vite: { plugins: [search], esbuild: { tsconfigRaw: '{}' }, build: { target: 'es2022', reportCompressedSize: false } },
  themeConfig: {
    logo: { src: '/assets/icon.svg', alt: '' },
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'API reference', link: '/api/', target: '_self' },
    ],
    sidebar: { '/source/': [], '/': sidebar },
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: false, _render: () => '' } },
  },
}
