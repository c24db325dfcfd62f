const KEY = 'ottla-docs-theme'

/** Applies the theme that the reader chose earlier. Without a choice, the page follows the system. */
export function restoreTheme(): void {
  document.documentElement.style.colorScheme = findStorage()?.getItem(KEY) ?? ''
}

export function setUpThemeButton(): void {
  document.querySelector('.theme')!.addEventListener('click', () => {
    const { style } = document.documentElement
    const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
    const next = (style.colorScheme || system) === 'dark' ? 'light' : 'dark'
    style.colorScheme = next === system ? '' : next
    findStorage()?.setItem(KEY, style.colorScheme)
  })
}

function findStorage(): Storage | undefined {
  try {
    return localStorage
  } catch {
    // A browser that blocks cookies throws here. The choice then lasts only for this page.
    return undefined
  }
}
