/** Style of the page with all stages, beside the colours and pictures that the console has too. */
export const evolutionStyle = `
h2 { grid-column: 1 / -1; }
h2 span { color: var(--muted); }
.stages td:nth-child(2) { width: 30%; min-width: 12rem; }
.outcomes { display: inline-flex; gap: 0.9rem; margin-right: 0.9rem; }
.mark { width: 0.9em; height: 0.9em; vertical-align: -0.08em; fill: currentColor; }
.mark.success { color: var(--success); }
.mark.failure { color: var(--failure); }
.mark.timeout { color: var(--timeout); fill: none; stroke: currentColor; stroke-width: 3.4; stroke-dasharray: 6.2 3.85; }
section {
  display: grid; grid-template-columns: 3fr 2fr; gap: 0.6rem 2rem; align-items: center; padding: 1.4rem 0;
  border-top: 1px solid var(--rule); break-inside: avoid;
}
figure { padding: 0.6rem 0.8rem; background: var(--card); border: 1.5px solid var(--rule); border-radius: 0.9rem; }
figcaption { font-size: 0.86rem; }
dl { display: grid; gap: 0.7rem; }
dt { font-weight: 650; }
#matrix { margin-top: 1rem; }
.note { margin: -1.6rem 0 2.5rem; font-size: 0.86rem; }
.run { display: none; position: fixed; inset: 0; padding: 1rem; overflow: auto; background: #0008; place-items: center; }
.run:target { display: grid; }
.run article { width: min(62rem, 100%); padding: 1.4rem 1.6rem; background: var(--card); border-radius: 0.9rem; }
.run .close { float: right; }
.run .plots { display: grid; grid-template-columns: repeat(auto-fit, minmax(19rem, 1fr)); gap: 1.5rem; margin: 1rem 0; }
.run .row-plot { margin: 0.3rem 0 1rem; }
.run article > .legend { margin-top: 0.8rem; }
.run figure { padding: 0; border: 0; }
@media screen and (width < 50rem) { section { grid-template-columns: minmax(0, 1fr); } }
@media print {
  table { font-size: 7pt; }
  figcaption { font-size: 7.5pt; }
  th, td { padding-right: 0.5rem; }
  .stages td:nth-child(2) { min-width: 0; }
  section { padding: 0.8rem 0; gap: 0.4rem 1.2rem; }
  dl { gap: 0.4rem; }
}
`;
