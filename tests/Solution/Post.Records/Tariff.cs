namespace Post;

public static class Tariff
{
    public static Money PriceOf(Parcel parcel)
    {
        long cents = parcel.Speed == Speed.Express ? 900 : 400;
        if (IsAbroad(parcel.To))
        {
            cents += 250;
        }

        return new Money(cents);
    }

    private static bool IsAbroad(Address address) => address.Country != "NL";
}
