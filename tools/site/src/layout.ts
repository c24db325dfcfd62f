import type { NavigationSection } from './manual/navigation.ts'
import { escapeHtml, linkTo, type Page } from './page.ts'

const icon = (path: string) => `<svg viewBox="0 0 24 24" aria-hidden="true"><path d="${path}"/></svg>`
const MENU_ICON = icon('M4 6h16M4 12h16M4 18h16')
const SEARCH_ICON = icon('M16 16l5 5M18 11a7 7 0 1 1-14 0 7 7 0 0 1 14 0')
const THEME_ICON = icon('M20 14.5A8.5 8.5 0 0 1 9.5 4 8.5 8.5 0 1 0 20 14.5')

/** Returns the HTML document of a page, with the header, navigation, table of contents and search dialog. */
export function renderLayout(page: Page, navigation: NavigationSection[]): string {
  const href = (url: string) => linkTo(page.url, url)
  const items = navigation.flatMap(itemsOf)
  const current = items.find(({ url }) => url === page.url) ?? items.find(({ url }) => url === page.parent)
  const section = navigation.find((candidate) => current !== undefined && itemsOf(candidate).includes(current))
  const isHome = page.url === 'index.html'

  const sidebar = navigation.map((each, index) => {
    const groups = each.groups.map(({ label, items }) => {
      const links = items.map((item) => {
        const mark = item === current ? ` aria-current="${item.url === page.url ? 'page' : 'true'}"` : ''
        return `<li><a href="${href(item.url)}"${mark}>${escapeHtml(item.label)}</a></li>`
      })
      return `${label === '' ? '' : `<p>${escapeHtml(label)}</p>`}<ul>${links.join('')}</ul>`
    })
    const isOpen = section === undefined ? index < 2 : each === section
    return `<details${isOpen ? ' open' : ''}><summary>${escapeHtml(each.title)}</summary>${groups.join('')}</details>`
  })

  const trail = section === undefined ? [] : [escapeHtml(section.title)]
  if (current !== undefined && current.url !== page.url) {
    trail.push(`<a href="${href(current.url)}">${escapeHtml(current.label)}</a>`)
  }

  const position = items.findIndex(({ url }) => url === page.url)
  const neighbour = (offset: number, relation: string, caption: string) => {
    const item = position === -1 ? undefined : items[position + offset]
    if (item === undefined) return ''
    return `<a rel="${relation}" href="${href(item.url)}"><small>${caption}</small>${escapeHtml(item.label)}</a>`
  }

  // The home page is the README, with buttons after its first paragraph.
  const buttons = `<p class="buttons"><a href="${href(items[0]?.url ?? 'docs/index.html')}">Get started</a>
<a href="${href('docs/index.html')}">Read the manual</a> <a href="${href('api/index.html')}">API reference</a></p>`
  const content = isHome ? page.html.replace('</p>', () => `</p>\n${buttons}`) : page.html

  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(isHome ? page.title : `${page.title} · Ottla`)}</title>
<link rel="icon" href="${href('assets/icon.svg')}">
<link rel="stylesheet" href="${href('assets/site.css')}">
<script src="${href('assets/site.js')}"></script>
</head>
<body${isHome ? ' class="home"' : ''}>
<a class="skip" href="#site:content">Skip to the content</a>
<header>
<button class="menu" aria-label="Menu" aria-expanded="false" aria-controls="site:navigation">${MENU_ICON}</button>
<a class="brand" href="${href('index.html')}"><img src="${href('assets/icon.svg')}" alt="">Ottla</a>
<button class="open-search" aria-label="Search" aria-keyshortcuts="/">${SEARCH_ICON}<span>Search</span><kbd>/</kbd></button>
<nav aria-label="Site"><a href="${href('docs/index.html')}">Manual</a><a href="${href('api/index.html')}">API</a></nav>
<button class="theme" aria-label="Switch between light and dark">${THEME_ICON}</button>
</header>
<div class="columns">
<nav class="sidebar" id="site:navigation" aria-label="Pages">${sidebar.join('\n')}</nav>
<main id="site:content">
${trail.length > 0 ? `<p class="trail">${trail.join(' › ')}</p>` : ''}
<article>
${content}
</article>
<footer>
<div class="neighbours">${neighbour(-1, 'prev', 'Previous')}${neighbour(1, 'next', 'Next')}</div>
${page.source === undefined ? '' : `<p>Source: <code>${escapeHtml(page.source)}</code></p>`}
</footer>
</main>
${renderContents(page)}
</div>
<dialog class="search" aria-label="Search">
<form method="dialog">${SEARCH_ICON}
<input role="combobox" aria-label="Search the documentation" aria-controls="site:results" aria-expanded="false"
 aria-autocomplete="list" placeholder="A setting, error, command, API or topic" autocomplete="off" autocapitalize="off" spellcheck="false">
<button aria-label="Close the search">Esc</button></form>
<div id="site:results" role="listbox" aria-label="Results" tabindex="-1"></div>
<p role="status"></p>
</dialog>
</body>
</html>
`
}

function itemsOf(section: NavigationSection) {
  return section.groups.flatMap(({ items }) => items)
}

function renderContents({ headings }: Page): string {
  const links = headings
    .filter(({ level }) => level === 2 || level === 3)
    .map(({ level, id, text }) => `<a class="level-${level}" href="#${escapeHtml(id)}">${escapeHtml(text)}</a>`)
  if (links.length < 2) return ''
  return `<nav class="contents" aria-label="On this page"><p>On this page</p>${links.join('')}</nav>`
}
