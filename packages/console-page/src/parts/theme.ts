import { update } from '../state.ts'

const themes = ['Auto', 'Light', 'Dark']

export function themeName(): string {
  return localStorage.getItem('theme') ?? 'Auto'
}

export function applyTheme(): void {
  document.documentElement.dataset.theme = themeName()
}

export function nextTheme(): void {
  localStorage.setItem('theme', themes[(themes.indexOf(themeName()) + 1) % themes.length]!)
  applyTheme()
  update()
}
