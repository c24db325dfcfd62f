/** Lets the menu button show the navigation on a narrow screen, and scrolls the navigation to the current page. */
export function setUpMenu(): void {
  const button = document.querySelector<HTMLElement>('.menu')!
  const sidebar = document.querySelector<HTMLElement>('.sidebar')!
  const showCurrent = () => {
    const current = sidebar.querySelector<HTMLElement>('[aria-current]')
    if (current && current.offsetTop > sidebar.clientHeight - 80) {
      sidebar.scrollTop = current.offsetTop - sidebar.clientHeight / 2
    }
  }
  const setOpen = (isOpen: boolean) => {
    document.body.classList.toggle('menu-open', isOpen)
    button.ariaExpanded = String(isOpen)
    if (isOpen) showCurrent()
  }
  button.addEventListener('click', () => setOpen(button.ariaExpanded !== 'true'))
  document.addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') setOpen(false)
  })
  showCurrent()
}

export function addCopyButtons(): void {
  // Browsers offer the clipboard only to pages from HTTPS, from the loopback address or from disk.
  if (navigator.clipboard === undefined) return
  for (const block of document.querySelectorAll('.code:not(.diagram)')) {
    const button = block.appendChild(document.createElement('button'))
    button.textContent = 'Copy'
    button.addEventListener('click', async () => {
      const copied = navigator.clipboard.writeText(block.querySelector('code')!.textContent ?? '')
      button.textContent = await copied.then(
        () => 'Copied',
        () => 'Not allowed',
      )
      setTimeout(() => button.replaceChildren('Copy'), 1500)
    })
  }
}

/** Highlights the section that is being read in the table of contents. */
export function followHeadings(): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>('.contents a')]
  const headings = links.map((link) => document.getElementById(link.getAttribute('href')!.slice(1))!)
  const update = () => {
    const current = headings.findLastIndex((heading) => heading.getBoundingClientRect().top < 120)
    for (const [index, link] of links.entries()) link.classList.toggle('current', index === current)
  }
  addEventListener('scroll', update, { passive: true })
  update()
}
