namespace Post;

public enum Standing { Open, Reminded, Paid }

public sealed record Charge(string Text, uint Count, decimal Price);

/// <summary>An invoice before it has its number.</summary>
/// <param name="Buyer">The key of the buyer's ledger.</param>
/// <param name="SoldAt">With the seller's offset.</param>
/// <param name="Charges">Its lines.</param>
public sealed record Sale(string Buyer, DateTimeOffset SoldAt, IReadOnlyList<Charge> Charges);
