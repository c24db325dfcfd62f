import { addCopyButtons, followHeadings, setUpMenu } from './browser/page-controls.ts'
import { setUpSearch } from './browser/search-dialog.ts'
import { restoreTheme, setUpThemeButton } from './browser/theme.ts'

const siteRoot = new URL('..', (document.currentScript as HTMLScriptElement).src)

// This runs before the first paint, so that a dark page does not flash white.
restoreTheme()

document.addEventListener('DOMContentLoaded', () => {
  setUpThemeButton()
  setUpMenu()
  setUpSearch(siteRoot)
  addCopyButtons()
  followHeadings()
})
