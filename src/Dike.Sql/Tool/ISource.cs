using Dike.Backup;
using Dike.Sql.Tables;

namespace Dike.Sql.Tool;

/// <summary>A cluster or a backup.</summary>
internal interface ISource : IAsyncDisposable
{
    Task<Catalog> ReadCatalogAsync(CancellationToken cancellationToken);

    /// <summary>Is called once, so that all tables show one moment. The copy may have other rings and parts too.</summary>
    Task<Copy> CopyAsync(Dictionary<string, RingParts> rings, CancellationToken cancellationToken);
}
