/** Node has raised the limit of this process to the maximum already. Windows has none. */
export function readMaxOpenFiles(): number {
  const report = process.report?.getReport() as
    | { readonly userLimits?: { readonly open_files?: { readonly soft: number | 'unlimited' } } }
    | undefined;
  const { soft = 'unlimited' } = report?.userLimits?.open_files ?? {};
  return soft === 'unlimited' ? Infinity : Number(soft);
}
